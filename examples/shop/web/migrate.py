"""Updates the database schema. This hook runs with every new version, so each statement is idempotent."""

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
