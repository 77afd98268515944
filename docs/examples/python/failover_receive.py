"""Prints the messages of a queue. Usage: failover_receive.py QUEUE HOST:PORT..."""
import os
import sys

from proton.handlers import MessagingHandler
from proton.reactor import Backoff, Container


class Receiver(MessagingHandler):
    def on_start(self, event):
        # After a failure, Proton tries the URLs in turn and restores the receiver.
        connection = event.container.connect(
            urls=[f"amqp://{node}" for node in sys.argv[2:]],
            reconnect=Backoff(max_delay=1),
            heartbeat=6,  # Detects a node that no longer responds.
            user=os.environ["QUORUMMQ_SECRET_ID"],
            password=os.environ["QUORUMMQ_SECRET_KEY"],
            allowed_mechs="PLAIN",
        )
        event.container.create_receiver(connection, sys.argv[1])

    def on_message(self, event):
        # Proton accepts the message when this method returns. After a failover, it can arrive again.
        print("Received:", event.message.body, flush=True)


Container(Receiver()).run()
sys.exit("The broker rejected the connection or the receiver.")
