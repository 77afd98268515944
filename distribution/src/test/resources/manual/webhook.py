"""webhook.py FILE: serves one push, and succeeds if the manual's functions in FILE accept only its own key."""
import runpy
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer

MANUAL = runpy.run_path(sys.argv[1])
verdicts: list[bool] = []


class Endpoint(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["content-length"]))
        for key in (b"my-key", b"another key"):
            verdicts.extend([MANUAL["is_genuine"](key, self.headers, body), MANUAL["has_genuine_metadata"](key, self.headers)])
        self.send_response(204)
        self.end_headers()


HTTPServer(("10.20.0.5", 80), Endpoint).handle_request()
assert verdicts == [True, True, False, False], verdicts
