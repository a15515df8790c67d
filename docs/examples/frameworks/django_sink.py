"""Effectively-once with Django's bulk_create."""

import django
from batches import BatchWriter, contract
from django.conf import settings
from django.db import connections, models
from django.db.utils import ConnectionHandler

import sinkproof

if not settings.configured:
    settings.configure()
    django.setup()


class Order(models.Model):
    id = models.TextField(primary_key=True)
    item = models.TextField(null=True)
    quantity = models.BigIntegerField(null=True)

    class Meta:
        app_label = "shop"
        db_table = "orders"


class OrdersWriter(BatchWriter):
    def __init__(self, context: sinkproof.Context) -> None:
        super().__init__(context)
        host, port = context.endpoint.split(":")
        database = {"ENGINE": "django.db.backends.postgresql", "HOST": host, "PORT": port}
        handler = ConnectionHandler({"default": {**database, "NAME": "shop", "USER": "shop"}})
        self.connection = handler.create_connection("default")

    def send(self, rows: list[sinkproof.Row]) -> None:
        connections["default"] = self.connection  # for this thread
        Order.objects.bulk_create([Order(**row) for row in rows], ignore_conflicts=True)

    def close(self) -> None:
        self.connection.close()


class DjangoSink(sinkproof.Sink):
    contract = contract("effectively-once")

    def create_writer(self, context: sinkproof.Context) -> OrdersWriter:
        return OrdersWriter(context)
