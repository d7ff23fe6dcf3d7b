"""Updates the database schema. This job runs on every deployment, so each statement is idempotent."""

from database import transaction

with transaction() as cursor:
    cursor.execute(
        """
        CREATE TABLE IF NOT EXISTS orders (
            id serial PRIMARY KEY,
            created_at timestamptz NOT NULL DEFAULT now()
        )
        """
    )
print("the schema is up to date")
