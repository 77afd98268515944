import os

from proton import Message, symbol
from proton.reactor import SenderOption
from proton.utils import BlockingConnection


class Topic(SenderOption):
    def apply(self, sender):
        sender.target.capabilities.put_object(symbol("topic"))


host = os.environ.get("QUORUMMQ_HOST", "127.0.0.1")
port = os.environ.get("QUORUMMQ_AMQP_PORT", "5672")

connection = BlockingConnection(
    f"amqp://{host}:{port}",
    user=os.environ["QUORUMMQ_SECRET_ID"],
    password=os.environ["QUORUMMQ_SECRET_KEY"],
    allowed_mechs="PLAIN",
)
try:
    sender = connection.create_sender("news", options=Topic())
    sender.send(Message(body="News from Python", durable=True))
    print("Published: News from Python")
finally:
    connection.close()
