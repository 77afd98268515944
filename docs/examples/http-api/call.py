"""Calls one action of the HTTP API. Usage: call.py ACTION [NAME=VALUE ...]"""
import base64
import hmac
import json
import os
import random
import sys
import time
import urllib.parse
import urllib.request

host = os.environ.get("QUORUMMQ_HOST", "127.0.0.1")
port = os.environ.get("QUORUMMQ_CMQ_PORT", "8080")
endpoint = f"{host}:{port}/v2/index.php"

parameters = dict(argument.split("=", 1) for argument in sys.argv[2:])
parameters.update(
    Action=sys.argv[1],
    Nonce=random.randrange(1, 2**31),
    SecretId=os.environ["QUORUMMQ_SECRET_ID"],
    SignatureMethod="HmacSHA256",
    Timestamp=int(time.time()),
)
text = f"POST{endpoint}?" + "&".join(f"{name}={parameters[name]}" for name in sorted(parameters))
signature = hmac.digest(os.environ["QUORUMMQ_SECRET_KEY"].encode(), text.encode(), "sha256")
parameters["Signature"] = base64.b64encode(signature)

with urllib.request.urlopen(f"http://{endpoint}", urllib.parse.urlencode(parameters).encode()) as response:
    result = json.load(response)
print(json.dumps(result, indent=2))
sys.exit(0 if result["code"] == 0 else 1)
