"""A minimal shop that stores orders in PostgreSQL and counts visits in Redis."""

import json
import socket

from redis import Redis

from database import transaction

RELEASE = "1"


def show_status():
    with transaction() as cursor:
        cursor.execute("SELECT count(*) FROM orders")
        (orders,) = cursor.fetchone()
    with Redis(host="redis", socket_timeout=5) as redis:
        visits = redis.incr("visits")
    return "200 OK", {
        "release": RELEASE,
        "replica": socket.gethostname(),
        "orders": orders,
        "visits": visits,
    }


def create_order():
    with transaction() as cursor:
        cursor.execute("INSERT INTO orders DEFAULT VALUES RETURNING id")
        (order,) = cursor.fetchone()
    return "201 Created", {"order": order}


def check_health():
    # Do not check the database: the swarm would replace this task, which cannot fix a database outage.
    return "200 OK", {"healthy": True}


def not_found():
    return "404 Not Found", {"error": "not found"}


ROUTES = {
    ("GET", "/"): show_status,
    ("POST", "/orders"): create_order,
    ("GET", "/health"): check_health,
}


def application(request, start_response):
    handler = ROUTES.get((request["REQUEST_METHOD"], request["PATH_INFO"]), not_found)
    status, result = handler()
    body = f"{json.dumps(result)}\n".encode()
    start_response(status, [("Content-Type", "application/json"), ("Content-Length", str(len(body)))])
    return [body]
