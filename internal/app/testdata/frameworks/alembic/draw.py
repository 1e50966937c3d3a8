import os

from sqlalchemy import create_engine
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column


class Base(DeclarativeBase):
    pass


class Counter(Base):
    __tablename__ = "counter"
    id: Mapped[int] = mapped_column(primary_key=True)
    n: Mapped[int]


with Session(create_engine(os.environ["DATABASE_URL"])) as session, session.begin():
    counter = session.get(Counter, 1, with_for_update=bool(os.environ.get("FIXED")))
    counter.n = ticket = counter.n + 1
print("ticket", ticket)
