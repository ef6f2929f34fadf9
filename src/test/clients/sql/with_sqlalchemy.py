"""Lists, reflects and queries the topic by_alchemy with SQLAlchemy. libpq's variables name the node."""
import sqlalchemy as sa

engine = sa.create_engine("postgresql+psycopg://akkord@/akkord")
with engine.begin() as connection:
    connection.execute(sa.text("CREATE VIEW alchemy_view AS SELECT n FROM by_alchemy"))

inspector = sa.inspect(engine)
assert {"public", "latest"} <= set(inspector.get_schema_names())
assert "by_alchemy" in inspector.get_table_names()
assert "by_alchemy" in inspector.get_view_names(schema="latest")
assert inspector.has_table("by_alchemy") and not inspector.has_table("absent")
assert inspector.get_view_definition("alchemy_view") == "SELECT n FROM by_alchemy"
types = {column["name"]: str(column["type"]) for column in inspector.get_columns("by_alchemy")}
assert (types["n"], types["doc"], types["_key"]) == ("BIGINT", "JSON", "TEXT"), types

table = sa.Table("by_alchemy", sa.MetaData(), autoload_with=engine)
with engine.begin() as connection:
    query = sa.select(table.c.n, table.c.doc["a"].as_integer()).where(table.c.n.in_([1, 2])).order_by(table.c.n).limit(5)
    assert connection.execute(query).all() == [(1, 7), (2, None)]
    assert connection.scalar(sa.select(sa.func.sum(table.c.n))) == 6
    connection.execute(sa.text("DROP VIEW alchemy_view"))
