import os

from proton import Message
from proton.utils import BlockingConnection

host = os.environ.get("QUORUMMQ_HOST", "127.0.0.1")
port = os.environ.get("QUORUMMQ_AMQP_PORT", "5672")

connection = BlockingConnection(
    f"amqp://{host}:{port}",
    user=os.environ["QUORUMMQ_SECRET_ID"],
    password=os.environ["QUORUMMQ_SECRET_KEY"],
    allowed_mechs="PLAIN",
)
try:
    sender = connection.create_sender("orders")
    # Returns when the message is stored, and raises an exception if it is rejected.
    sender.send(Message(body="Hello from Python", durable=True))
    print("Sent: Hello from Python")
finally:
    connection.close()
