"""Effectively-once with SQLAlchemy, which reads the table's definition from the server."""

import sqlalchemy
from batches import BatchWriter, contract
from sqlalchemy.dialects.postgresql import insert

import sinkproof


class OrdersWriter(BatchWriter):
    def __init__(self, context: sinkproof.Context) -> None:
        super().__init__(context)
        self.engine = sqlalchemy.create_engine(f"postgresql+psycopg://shop@{context.endpoint}/shop")
        self.table: sqlalchemy.Table | None = None

    def send(self, rows: list[sinkproof.Row]) -> None:
        with self.engine.begin() as connection:
            if self.table is None:
                self.table = sqlalchemy.Table(
                    "orders", sqlalchemy.MetaData(), autoload_with=connection
                )
            connection.execute(insert(self.table).on_conflict_do_nothing(), rows)

    def close(self) -> None:
        self.engine.dispose()


class SqlAlchemySink(sinkproof.Sink):
    contract = contract("effectively-once")

    def create_writer(self, context: sinkproof.Context) -> OrdersWriter:
        return OrdersWriter(context)
