"""Upsert the example orders through sqlalchemy-spanner, under `sinkproof serve`.

The dialect retries aborted transactions. Other errors are retried here, as an application would.
"""

import json
import sys
from pathlib import Path

from google.api_core.exceptions import GoogleAPIError
from sqlalchemy import Integer, String, create_engine
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column

ATTEMPTS = 8


class Base(DeclarativeBase):
    pass


class Order(Base):
    __tablename__ = "orders"
    id: Mapped[str] = mapped_column(String, primary_key=True)
    item: Mapped[str] = mapped_column(String)
    quantity: Mapped[int] = mapped_column(Integer)


def store(lines: list[str]) -> None:
    for _ in range(ATTEMPTS):
        try:
            with Session(engine) as session, session.begin():
                for line in lines:
                    session.merge(Order(**json.loads(line)))
            return
        except (GoogleAPIError, SQLAlchemyError) as error:
            print(error, file=sys.stderr)
    sys.exit("the transaction failed too often")


engine = create_engine("spanner+spanner:///projects/p/instances/i/databases/shop")
orders = Path("docs/examples/clients/orders.jsonl").read_text().splitlines()
for start in range(0, len(orders), 6):
    store(orders[start : start + 6])
