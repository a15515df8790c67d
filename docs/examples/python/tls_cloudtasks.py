"""The Cloud Tasks sink with a client that has no settings. Check it with --tls."""

import cloudtasks_sink
from google.cloud import tasks_v2

import sinkproof


class DefaultCommitter(cloudtasks_sink.OrdersCommitter):
    def __init__(self) -> None:
        self.client = tasks_v2.CloudTasksClient()


class DefaultSink(cloudtasks_sink.CloudTasksSink):
    def create_committer(self, context: sinkproof.Context) -> DefaultCommitter:
        return DefaultCommitter()
