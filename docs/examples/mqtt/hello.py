import os
import sys

import paho.mqtt.client as mqtt

TOPIC = "sensors/17/temperature"
host = os.environ.get("QUORUMMQ_HOST", "127.0.0.1")
port = int(os.environ.get("QUORUMMQ_CORE_PORT", "61616"))


def on_connect(client, userdata, flags, result):
    if result != mqtt.CONNACK_ACCEPTED:
        sys.exit(mqtt.connack_string(result))
    client.subscribe(TOPIC, qos=1)


def on_subscribe(client, userdata, packet_id, granted_qos):
    client.publish(TOPIC, "Hello from MQTT", qos=1)


def on_message(client, userdata, message):
    print("Received:", message.payload.decode())
    client.disconnect()


def on_disconnect(client, userdata, result):
    if result != mqtt.MQTT_ERR_SUCCESS:
        sys.exit("Connection lost. Is MQTT enabled on this port?")


client = mqtt.Client(client_id="sensor-17")
client.username_pw_set(os.environ["QUORUMMQ_SECRET_ID"], os.environ["QUORUMMQ_SECRET_KEY"])
client.on_connect = on_connect
client.on_subscribe = on_subscribe
client.on_message = on_message
client.on_disconnect = on_disconnect
client.connect(host, port)
client.loop_forever()
