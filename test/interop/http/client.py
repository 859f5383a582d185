"""Uses the HTTP API through one Python library: client.py LIBRARY URL. See client-process.ts for the commands."""

import io
import json
import os
import ssl
import sys
import threading
import time
import traceback
import urllib.parse

import httpx
import requests
from generated import AuthenticatedClient
from generated.api.keys import delete_value, get_value, list_keys, put_value, watch_keys
from generated.types import UNSET, File

library, url = sys.argv[1:]
ca, token = os.environ["MOKV_CACERT"], os.environ["MOKV_TOKEN"]
authorization = {"Authorization": f"Bearer {token}"}
tls = ssl.create_default_context(cafile=ca)
# Longer than a node waits for a leader. Watches keep the default timeout of httpx.
WRITE_TIMEOUT = 60


class Plain:
    """requests or httpx on /v1/keys, with flags as Python booleans."""

    names = ["größe/鍵 🔑", "/a//b", "a+b&c=%2F?#"]

    def __init__(self, session, body_argument, **options):
        self.session, self.body_argument, self.options = session, body_argument, options

    def call(self, method, key, **options):
        address = f"{url}/v1/keys/{urllib.parse.quote(key)}"
        return self.session.request(method, address, timeout=WRITE_TIMEOUT, **self.options, **options)

    def put(self, key, value, if_match=None, if_none_match=None):
        headers = {"If-Match": if_match, "If-None-Match": if_none_match}
        headers = {name: tag for name, tag in headers.items() if tag}
        return self.call("PUT", key, headers=headers, params={"prefix": False}, **{self.body_argument: value})

    def get(self, key):
        response = self.call("GET", key, params={"prefix": False, "watch": False})
        return response.content if response.status_code == 200 else response.json()["error"]["code"]

    def delete(self, key, if_match):
        return self.call("DELETE", key, headers={"If-Match": if_match})

    def page(self, prefix, page):
        body = self.call("GET", prefix, params={"prefix": True, "limit": 2, "page": page or ""}).json()
        return [item["key"] for item in body["items"]], body["next"]


class Generated:
    """The client that openapi-python-client generates."""

    names = [*Plain.names, "..", "a/../b", "a/./b"]

    def __init__(self):
        self.client = AuthenticatedClient(url, token, verify_ssl=tls, timeout=httpx.Timeout(WRITE_TIMEOUT))

    def put(self, key, value, **conditions):
        return put_value.sync_detailed(client=self.client, key=key, body=File(io.BytesIO(value)), **conditions)

    def get(self, key):
        result = get_value.sync(client=self.client, key=key, stale=False)
        return result.payload.read() if isinstance(result, File) else result.error.code

    def delete(self, key, if_match):
        return delete_value.sync_detailed(client=self.client, key=key, if_match=if_match)

    def page(self, prefix, page):
        result = list_keys.sync(client=self.client, prefix=prefix, limit=2, page=page or UNSET)
        return [item.key for item in result.items], result.next_


def exercise(prefix):
    keys = [prefix + name for name in api.names]
    etags = {}
    for key in keys:
        assert api.get(key) == "NOT_FOUND", key
        created = api.put(key, b"\xff\x00", if_none_match="*")
        assert created.status_code == 201, created
        assert api.get(key) == b"\xff\x00", key
        assert api.put(key, b"", if_none_match="*").status_code == 412, key
        replaced = api.put(key, key.encode(), if_match=created.headers["ETag"])
        assert replaced.status_code == 204, replaced
        assert api.delete(key, created.headers["ETag"]).status_code == 412, key
        assert api.get(key) == key.encode(), key
        etags[key] = replaced.headers["ETag"]
    listed, page = api.page(prefix, None)
    while page:
        more, page = api.page(prefix, page)
        listed += more
    assert listed == sorted(keys), listed
    for key in keys:
        assert api.delete(key, etags[key]).status_code == 204, key
    return True


def write(key):
    return int(api.put(key, b"").status_code)


state = {"changes": [], "keepAlives": 0, "retries": 0}


def watch_lines(prefix, after):
    """httpx asks for an event stream, and requests does not. The generated client polls with `once`."""
    query = {"key": prefix, "prefix": True, "after": after}
    if library == "httpx":
        headers = {"Accept": "text/event-stream"}
        with api.session.stream("GET", f"{url}/v1/watch", params=query, headers=headers) as response:
            assert response.status_code == 200, response
            yield from response.iter_lines()
    elif library == "requests":
        address = f"{url}/v1/watch"
        with requests.get(address, query, headers=authorization, verify=ca, stream=True) as response:
            assert response.status_code in (200, 503), response
            yield from response.iter_lines(chunk_size=None, decode_unicode=True)
    else:
        client = AuthenticatedClient(url, token, verify_ssl=tls, timeout=httpx.Timeout(5))
        response = watch_keys.sync_detailed(client=client, once=True, **query)
        assert response.status_code in (200, 503), response
        yield from response.content.decode().split("\n")


def follow(prefix, after):
    lost = (httpx.NetworkError, httpx.RemoteProtocolError, requests.ConnectionError, requests.exceptions.ChunkedEncodingError)
    while True:
        fields = {}
        try:
            for line in watch_lines(prefix, after):
                name, _, value = line.partition(": ")
                state["keepAlives"] += line == ": keep-alive"
                fields[name] = value
                if line:
                    continue
                if "data" in fields and "event" not in fields:
                    change = json.loads(fields["data"])
                    state["changes"].append([change["key"], change["value"]])
                after, fields = fields.get("id", after), {}
        except lost:
            pass
        except Exception:
            state["failure"] = traceback.format_exc()
            return
        state["retries"] += 1
        time.sleep(0.3)


def watch(prefix, after):
    threading.Thread(target=follow, args=(prefix, after), daemon=True).start()


if library == "requests":
    session = requests.Session()
    session.headers.update(authorization)
    api = Plain(session, "data", verify=ca)
elif library == "httpx":
    api = Plain(httpx.Client(headers=authorization, verify=tls), "content")
else:
    api = Generated()

commands = {"exercise": exercise, "write": write, "watch": watch, "state": lambda: state}
for request in map(json.loads, sys.stdin.buffer):
    try:
        answer = {"result": commands[request["command"]](*request["args"])}
    except Exception:
        answer = {"error": traceback.format_exc()}
    print(json.dumps({"id": request["id"], **answer}), flush=True)
