"""A connection pool that follows the primary. The PG variables in compose.yaml say where to look for it."""

from contextlib import contextmanager
from pathlib import Path
from queue import Empty, LifoQueue

import psycopg2

PASSWORD = Path("/run/secrets/app-password").read_text().strip()
# Fewer than Gunicorn has threads, so that requests that wait for a failover cannot block all others.
CONNECTIONS_MAX = 16

pool = LifoQueue()
for _ in range(CONNECTIONS_MAX):
    pool.put(None)


def connect():
    # A host that loses power closes no connections. By default, TCP would take 15 minutes or more to notice.
    return psycopg2.connect(password=PASSWORD, tcp_user_timeout=5000, keepalives_idle=2, keepalives_interval=1)


def is_alive(connection):
    try:
        with connection.cursor() as cursor:
            cursor.execute("SELECT")
        return True
    except psycopg2.Error:
        return False


@contextmanager
def transaction():
    """Yields a cursor on the primary, and commits unless the block raises."""
    try:
        connection = pool.get_nowait()
    except Empty:
        raise psycopg2.OperationalError("all connections are in use") from None
    try:
        if connection is None or not is_alive(connection):
            connection = connect()
        with connection, connection.cursor() as cursor:
            yield cursor
    finally:
        pool.put(connection)
