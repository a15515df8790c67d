"""At-least-once with DataFrame.to_sql, which can only append."""

import pandas
import sqlalchemy
from batches import BatchWriter, contract

import sinkproof


class OrdersWriter(BatchWriter):
    def __init__(self, context: sinkproof.Context) -> None:
        super().__init__(context)
        self.engine = sqlalchemy.create_engine(f"postgresql+psycopg://shop@{context.endpoint}/shop")

    def send(self, rows: list[sinkproof.Row]) -> None:
        # Otherwise a null would turn a column of large integers into floats.
        frame = pandas.DataFrame(rows, dtype=object)
        types = {"quantity": sqlalchemy.BigInteger}
        frame.to_sql("orders", self.engine, if_exists="append", index=False, dtype=types)

    def close(self) -> None:
        self.engine.dispose()


class PandasSink(sinkproof.Sink):
    contract = contract("at-least-once", key="")

    def create_writer(self, context: sinkproof.Context) -> OrdersWriter:
        return OrdersWriter(context)
