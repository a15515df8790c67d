import json
from collections.abc import Iterator
from pathlib import Path

import pytest
from parent import NEVER, Parent, encoded

SCRIPTED = str(Path(__file__).with_name("scripted.py"))
RETURNED = {"op": "returned", "operator": 1}
CLOSED = {"op": "closed", "operator": 1}


@pytest.fixture
def host() -> Iterator[Parent]:
    with Parent(SCRIPTED) as parent:
        parent.hello()
        yield parent


@pytest.fixture
def writer(host: Parent) -> Parent:
    assert host.open() == {"op": "returned"}
    return host


def test_hello_describes_the_contract() -> None:
    with Parent(f"{SCRIPTED}:Scripted") as host:
        assert host.hello() == {
            "op": "hello",
            "protocol": 1,
            "reload": True,
            "stacks": True,
            "census": True,
            "memory": True,
            "name": "Scripted",
            "service": "pubsub",
            "guarantee": "at-least-once",
            "destination": "projects/p/topics/t",
            "key": "id",
            "committer": "subtask",
            "rows": [json.dumps({"id": "é"})],
            "options": [
                {"name": "rows", "type": "count", "default": 3, "min": 1, "max": 9},
                {"name": "size", "type": "bytes", "default": 10, "min": 0, "max": 20},
                {"name": "linger", "type": "duration", "default": 500, "min": 1, "max": 60000},
                {"name": "sorted", "type": "bool", "default": True},
                {"name": "mode", "type": "enum", "default": "a", "values": ["a", "b"]},
            ],
        }


CONTRACT = "Contract(service='pubsub', guarantee='at-least-once', destination='d', key='id')"


@pytest.mark.parametrize(
    ("source", "name", "message"),
    [
        (None, "", "there is no such Python file"),
        ("x = (", "", "SyntaxError"),
        ("import missing_client", "", "SINKPROOF_PYTHON names another"),
        ("raise SystemExit(3)", "", "SystemExit: 3"),
        ("", "", "defines no subclass"),
        ("class A(Sink): pass", "", "A needs a class attribute"),
        ("class A(Sink): pass", ":B", "has no sink B; it has A"),
        ("class A(Sink): pass\nclass B(Sink): pass", "", "has the sinks A, B; name one"),
        (f"class A(Sink): contract = {CONTRACT}", "", "create_writer"),
        (CONTRACT.replace("pubsub", "mail"), "", "service is 'mail'; allowed: bigquery"),
        ("Count(0, 1, 5)", "", "min is 1, default 0 and max 5"),
    ],
)
def test_a_sink_that_cannot_load_is_refused(
    tmp_path: Path, source: str | None, name: str, message: str
) -> None:
    if source is not None:
        (tmp_path / "sink.py").write_text(f"from sinkproof import *\n{source}\n")
    with Parent(f"{tmp_path}/sink.py{name}") as host:
        reply = host.hello()
    assert reply["op"] == "refused"
    assert message in reply["message"]


def test_the_context_and_states_come_from_open(host: Parent) -> None:
    host.open(options={"linger": 1500, "sorted": False}, restored=7, data=encoded(b"\xff", b""))
    host.run("c = context; note([c.subtask, c.parallelism, c.attempt, c.restored_checkpoint])")
    host.run("note(context.options)")
    options = {"rows": 3, "size": 10, "linger": 1.5, "sorted": False, "mode": "a"}
    assert host.notes() == ["restored", "ff", "", [1, 3, 2, 7], options]


def test_megabytes_cross_in_both_directions(writer: Parent) -> None:
    assert writer.run(f"note('{'é' * 1_000_000}')") == [RETURNED]
    assert writer.notes() == ["é" * 1_000_000]


def test_committables_must_be_bytes(writer: Parent) -> None:
    writer.run("committables = iter([b'a', b'b'])")
    assert writer.call("prepare_commit")["data"] == encoded(b"a", b"b")
    writer.run("committables = b'ab'")
    assert "expected a list of bytes" in writer.call("prepare_commit")["exception"]


def test_an_exception_fails_the_operator_which_still_closes(writer: Parent) -> None:
    (reply,) = writer.run("on_close = '1 / 0'; raise OSError('two\\nlines \\udc80')")
    assert (reply["op"], reply["call"]) == ("failed", "write")
    assert reply["exception"] == "OSError: two lines ?"
    assert "scripted.py" in reply["stack"].splitlines()[1]
    assert writer.call("close")["exception"] == "ZeroDivisionError: division by zero"
    assert writer.send("kill") == []


def test_signals_and_retries(host: Parent) -> None:
    host.open("committer")
    replaced = b"request.retry_later(b'if request.retries < 2: request.retry_later()')"
    data = encoded(b"", b"request.signal_already_committed()", b"request.signal_failed()", replaced)
    signals = host.call("commit", data=data)["signals"]
    assert signals == ["committed", "already_committed", "failed", "retry_later"]
    assert host.call("commit", data=encoded(replaced))["signals"] == ["retry_later"]
    assert host.call("commit", data=encoded(replaced))["signals"] == ["committed"]


def test_timers_fire_in_order_until_the_input_ends(writer: Parent) -> None:
    writer.run("later = lambda s: context.mailbox.call_later(s, lambda: note(s))")
    writer.run("later(20); later(10); later(15).cancel(); later(40)")
    writer.advance(19.999)
    assert writer.notes() == [10]
    writer.advance(0.001)
    writer.call("flush", end_of_input=True)
    writer.advance(60)
    assert writer.notes() == [10, 20, "flush True"]


def test_no_callback_runs_within_a_checkpoint(writer: Parent) -> None:
    writer.run("context.mailbox.call_later(1, lambda: note('timer'))")
    writer.call("flush", end_of_input=False, continues=True)
    writer.advance(5)
    assert writer.notes() == ["flush False"]
    assert writer.notes() == ["flush False", "timer"]


def test_a_call_can_wait_for_a_callback_from_another_thread(writer: Parent) -> None:
    writer.run("threading.Timer(5, context.mailbox.call_soon, [lambda: note('mail')]).start()")
    assert writer.run("context.mailbox.run_next(); note('after')") == []
    assert writer.advance(5) == [RETURNED]
    assert writer.notes() == ["mail", "after"]


def test_an_exception_in_a_timer_fails_the_operator(writer: Parent) -> None:
    writer.run("context.mailbox.call_later(1, lambda: 1 / 0)")
    assert [(reply["op"], reply["call"]) for reply in writer.advance(1)] == [("failed", "callback")]


@pytest.mark.parametrize("op", ["close", "kill"])
@pytest.mark.parametrize("wait", ["time.sleep(600)", "queue.Queue().get()"])
def test_a_retry_loop_ends_at_once(writer: Parent, op: str, wait: str) -> None:
    writer.run("on_close = 'time.sleep(0)'")
    assert writer.run(f"while True:\n try: {wait}\n except Exception: pass") == []
    assert writer.send(op) == [CLOSED]
    assert (writer.threads, writer.deadline) == (1, NEVER)


def test_a_loop_without_an_interruptible_wait_ends_later(writer: Parent) -> None:
    writer.run("lock = threading.Lock()\nwhile True: lock.acquire(timeout=7)")
    assert writer.send("kill") == []
    assert writer.advance(40) == [CLOSED]


def test_a_call_in_c_may_raise_while_an_interrupt_is_pending(writer: Parent) -> None:
    writer.run("import socket; near, far = socket.socketpair(); near.settimeout(35)")
    writer.run("near.recv(1)")
    assert writer.send("kill") == []
    assert writer.advance(40) == [CLOSED]


def test_an_interrupt_passes_over_the_start_of_a_thread(writer: Parent) -> None:
    writer.run("lock = threading.Lock(); lock.acquire()")
    start = "threading.Thread(target=int).start()"
    writer.run(f"lock.acquire(timeout=7); {start}; on_close = '1 / 0'; time.sleep(600)")
    assert writer.send("kill") == []
    [reply] = writer.advance(7)
    assert (reply["op"], reply["type"]) == ("closed", "ZeroDivisionError")


def test_only_a_crash_interrupts_close(writer: Parent) -> None:
    writer.run("on_close = 'while True: time.sleep(1)'")
    assert writer.send("close") + writer.advance(100) == []
    (reply,) = writer.send("kill") + writer.advance(31)
    assert (reply["op"], reply["exception"]) == ("closed", "sinkproof.sink.Interrupted")


def test_random_values_depend_only_on_the_seed(host: Parent) -> None:
    def draws(seed: int) -> list[object]:
        assert host.send("run", seed=str(seed)) == []
        host.open()
        host.run("note(random.random()); note(random.Random().random()); note(uuid.uuid4().hex)")
        host.run("note(secrets.token_hex()); note(os.urandom(8).hex())")
        notes = host.notes()
        host.call("close")
        return notes

    first, other, again = draws(2**64 - 1), draws(2), draws(2**64 - 1)
    assert first == again
    assert len({*first, *other}) == 10


def test_the_host_exits_when_the_socket_closes(writer: Parent) -> None:
    writer.run("time.sleep(600)")
    writer.lines.close()
    writer.clock.send(writer.now.to_bytes(8, "little") + bytes(32))
    assert writer.process.wait(120) == 0


def test_timeouts_do_not_depend_on_the_age_of_the_process(writer: Parent) -> None:
    """Queue.get subtracts two floats of the monotonic clock, and rounds the result up."""
    spans = set()
    for doubling in range(12):
        writer.advance(3600 << doubling)
        writer.run("try: queue.Queue().get(timeout=0.1)\nexcept queue.Empty: pass")
        spans.add(writer.deadline - writer.now)
        assert writer.advance(1) == [RETURNED]
    assert len(spans) == 1


def test_threads_draw_the_same_values_in_any_order(host: Parent) -> None:
    def draws(delays: tuple[int, int]) -> list[object]:
        host.send("run", seed="1")
        host.open()
        host.run("draw = lambda index: note([index, random.random(), uuid.uuid4().hex])")
        host.run(f"for i, s in enumerate({delays}): threading.Timer(s, draw, [i]).start()")
        host.advance(2)
        notes = host.notes()
        host.call("close")
        return notes

    assert draws((1, 2)) == draws((2, 1))[::-1]


def test_threads_of_c_libraries_do_not_change_what_operators_draw(host: Parent) -> None:
    def draws(foreign_threads: int) -> list[object]:
        host.send("run", seed="1")
        host.open(operator=2)
        start = "_thread.start_new_thread(lambda: threading.Thread(target=int).start(), ())"
        code = f"import _thread\nfor _ in range({foreign_threads}): {start}"
        host.call("write", 2, row=json.dumps({"code": code}), timestamp=0)
        host.open()
        host.run("note(uuid.uuid4().hex)")
        notes = host.notes()
        host.call("close")
        host.call("close", 2)
        return notes

    assert draws(0) == draws(2)
