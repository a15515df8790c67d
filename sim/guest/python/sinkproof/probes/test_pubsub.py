"""Probes of Pub/Sub."""

import time

import pytest

from sinkproof.probes.asking import answer_of, once_settled
from sinkproof.probes.resources import name_of
from sinkproof.probes.target import CALL_SECONDS


class Topic:
    def __init__(self, target, suffix=""):
        self.target, self.name = target, name_of(target, "topic", suffix)
        self.api, self.subscriber = target.api("publisher"), target.api("subscriber")
        self.api.create_topic(name=self.name)

    def publish(self, *messages):
        return self.api.publish(topic=self.name, messages=messages)

    def subscribe(self, suffix, **fields):
        name = name_of(self.target, "subscription", suffix)
        return self.subscriber.create_subscription(name=name, topic=self.name, **fields).name

    def pull_until(self, subscription, last):
        texts, deadline = [], time.monotonic() + CALL_SECONDS
        while last not in texts and time.monotonic() < deadline:
            received = self.subscriber.pull(
                subscription=subscription, max_messages=10
            ).received_messages
            texts += [item.message.data.decode() for item in received]
            if ids := [item.ack_id for item in received]:
                self.subscriber.acknowledge(subscription=subscription, ack_ids=ids)
        return list(dict.fromkeys(texts))


def message(text="x", key="", **attributes):
    return {"data": text.encode(), "ordering_key": key, "attributes": attributes}


@pytest.fixture(scope="module")
def topic(target):
    topic = Topic(target)
    once_settled(lambda: topic.publish(message()))
    return topic


@pytest.mark.clause("PS-01")
def test_publish(topic, ask):
    ask("ids of three messages", lambda: len(set(topic.publish(*[message()] * 3).message_ids)), "3")
    ask(
        "a missing topic",
        lambda: topic.api.publish(topic=topic.name + "-missing", messages=[message()]),
        "NOT_FOUND",
    )


@pytest.mark.clause("PS-02")
def test_rejection_stores_nothing(topic, ask):
    subscription = topic.subscribe("-refused")
    answer_of(lambda: topic.publish(message("valid"), message("")))
    topic.publish(message("later"))
    ask("what is delivered", lambda: topic.pull_until(subscription, "later"), "later")


@pytest.mark.clause("PS-03")
def test_empty_message(topic, ask):
    ask("neither data nor an attribute", lambda: topic.publish(message("")), "INVALID_ARGUMENT")
    ask("only an attribute", lambda: topic.publish(message("", a="b")), "OK")


@pytest.mark.clause("PS-04")
def test_repeated_publish(topic, ask):
    ask("ids", lambda: len({topic.publish(message()).message_ids[0] for _ in range(2)}), "2")


@pytest.mark.clause("PS-05")
def test_ordering_keys(topic, ask):
    subscription = topic.subscribe("-ordered", enable_message_ordering=True)
    for text in "abc":
        topic.publish(message(text, "key"))
    ask("the order of one key", lambda: topic.pull_until(subscription, "c"), "a b c")
    ask(
        "two keys in a request",
        lambda: topic.publish(message(key="a"), message(key="b")),
        "FAILED_PRECONDITION",
    )


@pytest.mark.clause("PS-09")
def test_publish_limits(topic, ask):
    ask("1,001 messages", lambda: topic.publish(*[message()] * 1001), "INVALID_ARGUMENT")
    ask("an attribute of 1,024 bytes", lambda: topic.publish(message(a="x" * 1024)), "OK")
    ask(
        "an attribute of 1,025 bytes",
        lambda: topic.publish(message(a="x" * 1025)),
        "INVALID_ARGUMENT",
    )


@pytest.mark.clause("PS-11")
def test_earlier_ack_id(topic, ask):
    subscription = topic.subscribe("-exact", enable_exactly_once_delivery=True)
    topic.publish(message())

    def pull():
        deadline = time.monotonic() + CALL_SECONDS
        while time.monotonic() < deadline:
            response = topic.subscriber.pull(subscription=subscription, max_messages=1)
            if response.received_messages:
                return response.received_messages[0].ack_id
        raise TimeoutError("the message was not delivered")

    def acknowledge(ack_id):
        return topic.subscriber.acknowledge(subscription=subscription, ack_ids=[ack_id])

    earlier = pull()
    topic.subscriber.modify_ack_deadline(
        subscription=subscription, ack_ids=[earlier], ack_deadline_seconds=0
    )
    newest = pull()
    ask("the newest id", lambda: acknowledge(newest), "OK")
    ask("an earlier id after that", lambda: acknowledge(earlier), "INVALID_ARGUMENT")


@pytest.mark.clause("PS-12")
def test_late_subscription(topic, ask):
    topic.publish(message("before"))
    subscription = topic.subscribe("-late")
    topic.publish(message("after"))
    ask("what is delivered", lambda: topic.pull_until(subscription, "after"), "after")


@pytest.mark.clause("PS-14")
def test_subscription_outlives_topic(target, ask):
    topic = Topic(target, "-deleted")
    subscription = topic.subscribe("-orphan")
    topic.api.delete_topic(topic=topic.name)
    ask(
        "its topic",
        lambda: topic.subscriber.get_subscription(subscription=subscription).topic.replace(
            topic.name, "the old name"
        ),
        "_deleted-topic_",
    )


@pytest.mark.clause("PS-22")
def test_new_topic(target, ask):
    topic = Topic(target, "-new")
    ask("an immediate publish", lambda: topic.publish(message()), "OK")


@pytest.mark.clause("PS-23")
def test_reserved_attributes(topic, ask):
    ask(
        "a key that begins with Goog",
        lambda: topic.publish(message(Googly="x")),
        "INVALID_ARGUMENT",
    )


@pytest.mark.clause("PS-24")
def test_filter(topic, ask):
    subscription = topic.subscribe("-filtered", filter='attributes.wanted = "yes"')
    topic.publish(message("a", wanted="no"), message("b", wanted="yes"))
    ask("what is delivered", lambda: topic.pull_until(subscription, "b"), "b")


@pytest.mark.clause("PS-27")
def test_one_invalid_message(topic, ask):
    ask("the whole request", lambda: topic.publish(message(), message("")), "INVALID_ARGUMENT")
