"""Resolves each name in its arguments twice a second, and prints one JSON line for each lookup."""

import json
import os
import socket
import sys
import threading
import time


def probe(name):
    while True:
        began_at, began = time.time(), time.monotonic()
        try:
            result = {"address": socket.getaddrinfo(name, None)[0][4][0]}
        except OSError as error:
            result = {"error": str(error)}
        took_ms = round((time.monotonic() - began) * 1000)
        line = json.dumps({"name": name, "atMs": round(began_at * 1000), "tookMs": took_ms, **result})
        os.write(1, f"{line}\n".encode())
        time.sleep(0.5)


for name in sys.argv[1:]:
    threading.Thread(target=probe, args=[name]).start()
