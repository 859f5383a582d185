"""python-etcd3's program of the soak. ../client-process.ts describes what it reads and prints."""

import os
import sys
import threading
import time
from urllib.parse import urlparse

import etcd3

url, ca, cert, key = sys.argv[1:]
printing = threading.Lock()
# Maps a request ID to the function that cancels its watch or releases its lock.
releases = {}


def say(*words):
    with printing:
        print(*words, flush=True)


def say_error(request, error):
    say(request, "error", *repr(error).split())


def connect():
    address = urlparse(url)
    return etcd3.client(address.hostname, address.port, ca_cert=ca, cert_cert=cert, cert_key=key)


def put(request, name, size):
    say(request, "ok", client.put(name, "x" * int(size)).header.revision)


def follow(etcd, request, name, pause):
    def on_response(response):
        nonlocal pause
        if isinstance(response, Exception):
            return say_error(request, response)
        for event in response.events:
            say(request, "event", event.mod_revision)
            time.sleep(pause)
            pause = 0

    watch_id = etcd.add_watch_callback(name, on_response)
    releases[request] = lambda: etcd.cancel_watch(watch_id)
    say(request, "ok")


def hold(request, lease, free):
    """The library leaves it to the program to refresh a lease."""
    released = threading.Event()
    refreshing = threading.Lock()

    def release():
        with refreshing:
            released.set()
        if free() is False:
            raise RuntimeError("the lock was lost")

    releases[request] = release
    say(request, "ok")
    while not released.wait(lease.ttl / 3):
        with refreshing:
            if not released.is_set() and lease.refresh()[0].TTL <= 0:
                raise RuntimeError("the lease has ended")


def register(request, name, ttl):
    lease = client.lease(int(ttl))
    client.put(name, "", lease=lease)
    hold(request, lease, lease.revoke)


def lock(request, name, ttl, patience):
    # python-etcd3 misses a release that happens before its watch starts, and only retries when the timeout expires.
    held = client.lock(name, ttl=int(ttl))
    if not held.acquire(timeout=int(patience)):
        raise RuntimeError("the lock was not free in time")
    hold(request, held.lease, held.release)


def release(request, other):
    releases.pop(other)()
    say(request, "ok")


commands = {
    "put": put,
    "watch": lambda request, name: follow(client, request, name, 0),
    "slow-watch": lambda request, name, pause: follow(connect(), request, name, int(pause)),
    "register": register,
    "lock": lock,
    "release": release,
}


def obey(request, command, *args):
    try:
        commands[command](request, *args)
    except Exception as error:
        say_error(request, error)


client = connect()
for line in sys.stdin:
    threading.Thread(target=obey, args=line.split()).start()
os._exit(0)
