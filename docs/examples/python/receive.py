import os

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
    receiver = connection.create_receiver("orders")
    message = receiver.receive(timeout=30)
    print("Received:", message.body)
    receiver.accept()  # Without this, the message is redelivered.
finally:
    connection.close()
