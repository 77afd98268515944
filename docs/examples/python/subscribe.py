import os

from proton import symbol
from proton.handlers import MessagingHandler
from proton.reactor import Container, DurableSubscription


class DurableTopic(DurableSubscription):
    def apply(self, receiver):
        super().apply(receiver)
        receiver.source.capabilities.put_object(symbol("topic"))


class Subscriber(MessagingHandler):
    def on_start(self, event):
        host = os.environ.get("QUORUMMQ_HOST", "127.0.0.1")
        port = os.environ.get("QUORUMMQ_AMQP_PORT", "5672")
        # The container id and the name of the receiver identify the subscription.
        event.container.container_id = "python-app"
        connection = event.container.connect(
            f"amqp://{host}:{port}",
            user=os.environ["QUORUMMQ_SECRET_ID"],
            password=os.environ["QUORUMMQ_SECRET_KEY"],
            allowed_mechs="PLAIN",
        )
        event.container.create_receiver(connection, "news", name="all-news", options=DurableTopic())

    def on_link_opened(self, event):
        print("Subscribed", flush=True)

    def on_message(self, event):
        print("Received:", event.message.body, flush=True)


Container(Subscriber()).run()
