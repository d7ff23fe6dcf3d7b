from contextlib import closing, contextmanager
from pathlib import Path

import psycopg2

PASSWORD = Path("/run/secrets/db-password").read_text().strip()


@contextmanager
def transaction():
    """Yields a cursor on a new connection, and commits unless the block raises."""
    connection = psycopg2.connect(host="db", user="shop", password=PASSWORD, connect_timeout=5)
    with closing(connection), connection, connection.cursor() as cursor:
        yield cursor
