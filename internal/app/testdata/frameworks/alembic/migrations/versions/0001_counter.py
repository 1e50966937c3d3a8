import sqlalchemy as sa
from alembic import op

revision, down_revision = "0001", None


def upgrade():
    counter = op.create_table(
        "counter",
        sa.Column("id", sa.Integer, primary_key=True),
        sa.Column("n", sa.Integer),
        sa.Column("created", sa.DateTime(timezone=True), server_default=sa.func.now()),
    )
    op.bulk_insert(counter, [{"n": 0}])
