# SPDX-License-Identifier: Apache-2.0
"""Runs Proton, stomp.py and Paho, as FailoverClients describes. The arguments are pairs of a name and a URL."""
import itertools
import os
import queue
import sys
import threading
import time

import paho.mqtt.client as mqtt
import stomp
from proton import Message
from proton.handlers import MessagingHandler
from proton.reactor import Container

USER = os.environ["QUORUMMQ_SECRET_ID"]
PASSWORD = os.environ["QUORUMMQ_SECRET_KEY"]
PAUSE = 0.1


def report(event, text):
    os.write(1, f"{event} {text}\n".encode())


def destination(name, number):
    return "backlog" if number % 2 else name


def host_and_port(address):
    host, port = address.split(":")
    return host, int(port)


class ProtonClient(MessagingHandler):
    def __init__(self, url):
        super().__init__()
        self.url = url
        self.number = 0
        self.senders = {}

    def on_start(self, event):
        connection = event.container.connect(self.url, user=USER, password=PASSWORD, allowed_mechs="PLAIN")
        event.container.create_receiver(connection, "proton")
        self.senders = {name: event.container.create_sender(connection, name) for name in ("proton", "backlog")}
        event.container.schedule(PAUSE, self)

    def on_timer_task(self, event):
        sender = self.senders[destination("proton", self.number)]
        if sender.credit > 0:
            body = f"proton {self.number}"
            sender.send(Message(body=body, durable=True)).body = body
            self.number += 1
        event.container.schedule(PAUSE, self)

    def on_accepted(self, event):
        report("confirmed", event.delivery.body)

    def on_message(self, event):
        report("received", event.message.body)

    def on_disconnected(self, event):
        report("error", "proton disconnected")


def run_proton(url):
    Container(ProtonClient(url)).run()


class StompListener(stomp.ConnectionListener):
    def __init__(self, connection):
        self.connection = connection
        self.receipts = queue.Queue()

    def on_message(self, frame):
        report("received", frame.body)
        try:
            self.connection.ack(frame.headers["ack"])
        except (stomp.exception.StompException, OSError):
            pass  # The message is redelivered on the next connection.

    def on_receipt(self, frame):
        self.receipts.put(frame.headers["receipt-id"])

    def on_receiver_loop_completed(self, frame):
        self.receipts.put(None)


def run_stomp(address):
    """stomp.py does not reconnect, so the application connects and subscribes again."""
    numbers = itertools.count()
    while True:
        try:
            connection = stomp.Connection12([host_and_port(address)], auto_content_length=False)
            listener = StompListener(connection)
            connection.set_listener("failover", listener)
            connection.connect(USER, PASSWORD, wait=True)
            connection.subscribe("/queue/stomp", id="1", ack="client-individual")
            for number in numbers:
                body = f"stomp {number}"
                connection.send("/queue/" + destination("stomp", number), body, receipt=str(number))
                if listener.receipts.get() != str(number):
                    raise ConnectionError("disconnected")
                report("confirmed", body)
                time.sleep(PAUSE)
        except (stomp.exception.StompException, OSError) as error:
            report("error", f"stomp {error!r}")
            time.sleep(1)


def run_mqtt(address):
    """Subscribes only once, so the subscription must survive in the persistent session."""
    numbers = itertools.count()
    bodies = {}

    def publish_next():
        number = next(numbers)
        body = f"mqtt {number}"
        bodies[client.publish(destination("mqtt", number), body, qos=1).mid] = body

    def on_publish(client, userdata, packet_id):
        report("confirmed", bodies.pop(packet_id))
        time.sleep(PAUSE)
        publish_next()

    client = mqtt.Client(client_id="failover", clean_session=False)
    client.username_pw_set(USER, PASSWORD)
    client.on_subscribe = lambda *_: publish_next()
    client.on_publish = on_publish
    client.on_message = lambda client, userdata, message: report("received", message.payload.decode())
    client.on_disconnect = lambda client, userdata, result: report("error", f"mqtt disconnected: {result}")
    client.connect(*host_and_port(address))
    client.subscribe("mqtt", qos=1)
    client.loop_forever()


CLIENTS = {"proton": run_proton, "stomp": run_stomp, "mqtt": run_mqtt}
for name, url in zip(sys.argv[1::2], sys.argv[2::2]):
    threading.Thread(target=CLIENTS[name], args=(url,), name=name).start()
sys.stdin.read()
os._exit(0)
