"""Updates the database schema. This hook runs with every new version, so each statement is idempotent."""

import sys
import time

import psycopg2
from database import transaction

# A failover or a busy host outlasts the connection timeout, which is short for the sake of requests.
WAIT_SECONDS_MAX = 120

deadline = time.monotonic() + WAIT_SECONDS_MAX
while True:
    try:
        with transaction() as cursor:
            cursor.execute("CREATE TABLE IF NOT EXISTS notes (text text PRIMARY KEY)")
            # A backup without any note fails its verification.
            cursor.execute("INSERT INTO notes VALUES ('welcome') ON CONFLICT DO NOTHING")
        break
    except psycopg2.OperationalError as error:
        if time.monotonic() >= deadline:
            raise
        print(f"waiting for the database: {error}", file=sys.stderr)
        time.sleep(2)
print("the schema is up to date")
