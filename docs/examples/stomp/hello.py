import os
import queue

import stomp

host = os.environ.get("QUORUMMQ_HOST", "127.0.0.1")
port = int(os.environ.get("QUORUMMQ_CORE_PORT", "61616"))
frames = queue.Queue()


class Listener(stomp.ConnectionListener):
    def on_message(self, frame):
        frames.put(frame)

    def on_error(self, frame):
        print("Error:", frame.headers.get("message"))


# Without a content-length header, JMS consumers get a TextMessage.
connection = stomp.Connection12([(host, port)], auto_content_length=False)
connection.set_listener("example", Listener())
connection.connect(os.environ["QUORUMMQ_SECRET_ID"], os.environ["QUORUMMQ_SECRET_KEY"], wait=True)

connection.send("/queue/orders", "Hello from STOMP")
connection.subscribe("/queue/orders", id="1", ack="client-individual")
message = frames.get(timeout=30)
print("Received:", message.body)
connection.ack(message.headers["ack"])

# Waits for the receipt, which confirms all earlier frames.
connection.disconnect(receipt="done")
