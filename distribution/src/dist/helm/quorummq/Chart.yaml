apiVersion: v2
name: quorummq
description: A replicated message broker for JMS, AMQP 1.0, STOMP, MQTT, REST and the CMQ API
type: application
version: 0.6.0
kubeVersion: ">=1.25.0-0"
