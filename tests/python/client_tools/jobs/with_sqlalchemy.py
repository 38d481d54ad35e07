"""Creates, changes and drops related objects with SQLAlchemy's ORM: with_sqlalchemy.py URL"""

import sys
from datetime import datetime
from decimal import Decimal

import sqlalchemy as sa
from sqlalchemy import orm
from sqlalchemy.dialects.postgresql import insert


class Base(orm.DeclarativeBase):
    pass


class Author(Base):
    __tablename__ = "author"
    id: orm.Mapped[int] = orm.mapped_column(primary_key=True)
    name: orm.Mapped[str] = orm.mapped_column(sa.String(30), unique=True)
    country: orm.Mapped[str] = orm.mapped_column(server_default="NZ")
    added: orm.Mapped[datetime] = orm.mapped_column(server_default=sa.func.now())
    books: orm.Mapped[list["Book"]] = orm.relationship(cascade="all, delete", order_by="Book.id")


class Book(Base):
    __tablename__ = "book"
    id: orm.Mapped[int] = orm.mapped_column(sa.Identity(), primary_key=True)
    author_id: orm.Mapped[int] = orm.mapped_column(sa.ForeignKey("author.id"), index=True)
    title: orm.Mapped[str]
    price: orm.Mapped[Decimal | None] = orm.mapped_column(sa.Numeric(8, 2))


engine = sa.create_engine(sys.argv[1].replace("postgresql", "postgresql+psycopg", 1))
for _ in range(2):
    Base.metadata.create_all(engine)

with orm.Session(engine) as session:
    first = Author(name="Ann", books=[Book(title="A", price=Decimal("9.50")), Book(title="B")])
    session.add(first)
    session.flush()
    print(first.id, first.country, [book.id for book in first.books])
    session.add_all(Author(name=name, books=[Book(title=name * 2)]) for name in ("Bo", "Cy", "Di"))
    session.commit()

    session.get_one(Book, 2, with_for_update=True).price = Decimal("1.25")
    session.delete(session.scalars(sa.select(Author).filter_by(name="Cy")).one())
    session.commit()

    try:
        with session.begin_nested():
            session.add(Author(id=100, name="Ann"))
    except sa.exc.IntegrityError:
        print("Ann exists")
    upsert = insert(Author).values(id=101, name="Bo", country="SE")
    country = {"country": upsert.excluded.country}
    upsert = upsert.on_conflict_do_update(index_elements=["name"], set_=country)
    print(session.execute(upsert.returning(Author.id, Author.country)).all())
    doubled = sa.update(Book).where(Book.price > 2).values(price=Book.price * 2)
    print(session.execute(doubled.returning(Book.title, Book.price)).all())
    session.commit()

    for load in (orm.joinedload, orm.selectinload):
        session.expire_all()
        query = sa.select(Author).options(load(Author.books)).order_by(Author.id).limit(5)
        for author in session.scalars(query).unique():
            print(author.id, author.name, author.country, [(b.id, b.price) for b in author.books])

reflected = sa.MetaData()
reflected.reflect(engine, only=["author", "book"])
for table in reflected.sorted_tables:
    print([(c.name, c.primary_key, c.nullable, list(c.foreign_keys)) for c in table.columns])
Base.metadata.drop_all(engine)
print(sorted(sa.inspect(engine).get_table_names("gold")))
