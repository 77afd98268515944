"""Sends each line of the standard input. Usage: failover_send.py QUEUE HOST:PORT..."""
import contextlib
import itertools
import os
import sys
import time
import uuid

from proton import ConnectionException, Message, ProtonException, Timeout
from proton.utils import BlockingConnection


class FailoverSender:
    def __init__(self, queue, nodes):
        self.queue = queue
        self.nodes = itertools.cycle(nodes)
        self.connection = None
        self.sender = None

    def send(self, body):
        """Returns when the message is stored, and raises SendException if it is rejected."""
        # Every attempt has the same id, so the broker stores the message only once.
        message = Message(body=body, durable=True, properties={"_AMQ_DUPL_ID": str(uuid.uuid4())})
        while True:
            try:
                if self.connection is None:
                    self.connect(next(self.nodes))
                self.sender.send(message)
                return
            except (ConnectionException, Timeout) as error:
                if "amqp:unauthorized-access" in str(error):
                    raise
                print("Reconnecting:", error, file=sys.stderr)
                self.close()
                time.sleep(0.5)

    def connect(self, node):
        self.connection = BlockingConnection(
            f"amqp://{node}",
            user=os.environ["QUORUMMQ_SECRET_ID"],
            password=os.environ["QUORUMMQ_SECRET_KEY"],
            allowed_mechs="PLAIN",
            timeout=10,
            heartbeat=6,  # Detects a node that no longer responds. Without it, close() waits for that node.
        )
        self.sender = self.connection.create_sender(self.queue)

    def close(self):
        if self.connection is not None:
            with contextlib.suppress(ProtonException):
                self.connection.close()
            self.connection = None


with contextlib.closing(FailoverSender(sys.argv[1], sys.argv[2:])) as sender:
    for line in sys.stdin:
        body = line.rstrip("\n")
        sender.send(body)
        print("Confirmed:", body, flush=True)
