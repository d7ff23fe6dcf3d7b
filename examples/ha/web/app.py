"""A minimal application that stores notes in PostgreSQL."""

import json
import socket
import sys

import psycopg2

from database import transaction

NOTE_BYTES_MAX = 1000


def show_status(_request):
    # Also the health check, so it must not use the database: replacing this task cannot fix a database outage.
    return "200 OK", {"replica": socket.gethostname()}


def list_notes(_request):
    with transaction() as cursor:
        cursor.execute("SELECT text FROM notes ORDER BY text")
        return "200 OK", [text for (text,) in cursor]


def add_note(request):
    body = request["wsgi.input"].read(NOTE_BYTES_MAX + 1)
    if not 0 < len(body) <= NOTE_BYTES_MAX or b"\0" in body:
        return "400 Bad Request", {"error": f"send a text of 1 to {NOTE_BYTES_MAX} bytes"}
    text = body.decode(errors="replace")
    # A request that fails during a failover may have been committed, so repeating it must be harmless. Unlike DO NOTHING,
    # the update also makes the repetition wait for the standby.
    with transaction() as cursor:
        cursor.execute("INSERT INTO notes VALUES (%s) ON CONFLICT (text) DO UPDATE SET text = excluded.text", [text])
    return "201 Created", {"note": text}


def not_found(_request):
    return "404 Not Found", {"error": "not found"}


ROUTES = {
    ("GET", "/"): show_status,
    ("GET", "/notes"): list_notes,
    ("POST", "/notes"): add_note,
}


def application(request, start_response):
    handler = ROUTES.get((request["REQUEST_METHOD"], request["PATH_INFO"]), not_found)
    try:
        status, result = handler(request)
    except psycopg2.Error as error:
        print(error, file=sys.stderr)
        status, result = "503 Service Unavailable", {"error": "the database is unavailable; try again"}
    body = f"{json.dumps(result)}\n".encode()
    start_response(status, [("Content-Type", "application/json"), ("Content-Length", str(len(body)))])
    return [body]
