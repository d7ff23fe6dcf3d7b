"""A web service, a worker and a cron job that record which schema each version of their code has met."""

import os
import signal
import sys
import time
from contextlib import closing
from urllib.request import urlopen

import psycopg2

VERSION = int(os.environ["VERSION"])


def execute(statement, *values):
    with closing(psycopg2.connect(host="db", user="app", password="Linux")) as connection:
        with connection, connection.cursor() as cursor:
            cursor.execute(statement, values)


def record(role, error=""):
    execute("INSERT INTO runs SELECT %s, %s, max(version), %s FROM migrations", role, VERSION, error)


def application(_, start_response):
    record("web")
    start_response("200 OK", [("Content-Length", "1")])
    return [str(VERSION).encode()]


def migrate():
    # Long enough for any service that does not wait to start its new version.
    time.sleep(3 * (VERSION - 1))
    if os.environ["MIGRATION"] == "fails":
        sys.exit("the migration has failed")
    execute("CREATE TABLE IF NOT EXISTS migrations (version int)")
    execute("CREATE TABLE IF NOT EXISTS runs (role text, code int, schema int, error text)")
    execute("INSERT INTO migrations VALUES (%s)", VERSION)


def work():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    while True:
        try:
            urlopen("http://web:8000/", timeout=10).read()
            record("worker")
        except OSError as error:
            record("worker", repr(error))
        time.sleep(1)


if __name__ == "__main__":
    {"migrate": migrate, "work": work, "report": lambda: record("cron")}[sys.argv[1]]()
