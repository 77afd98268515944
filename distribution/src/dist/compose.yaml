# A trial cluster of three nodes on one machine. Run "docker compose up -d --wait" in this directory.
# The ports are published only on loopback, because they have no TLS.
name: quorummq

x-node: &node
  image: quorummq:local
  depends_on:
    create:
      condition: service_completed_successfully
  volumes: ["data:/var/lib/quorummq"]
  read_only: true
  tmpfs: ["/tmp:exec"]
  mem_limit: 1g
  stop_grace_period: 2m
  # A node whose threads are stuck exits in order to be restarted.
  restart: on-failure

services:
  # Creates an instance directory for each node, unless the volume already has them.
  create:
    image: quorummq:local
    entrypoint: [/opt/quorummq/bin/create-cluster, /var/lib/quorummq/cluster, n1, n2, n3]
    environment: [QUORUMMQ_SECRET_ID, QUORUMMQ_SECRET_KEY]
    volumes: ["data:/var/lib/quorummq"]
    network_mode: none
    healthcheck:
      disable: true
  n1:
    <<: *node
    environment: [QUORUMMQ_TRIAL=true, QUORUMMQ_HOME=/var/lib/quorummq/cluster/n1]
    ports: ["127.0.0.1:8080:8080", "127.0.0.1:9090:9090", "127.0.0.1:5672:5672", "127.0.0.1:61616:61616"]
  n2:
    <<: *node
    environment: [QUORUMMQ_TRIAL=true, QUORUMMQ_HOME=/var/lib/quorummq/cluster/n2]
    ports: ["127.0.0.1:8081:8080", "127.0.0.1:9091:9090", "127.0.0.1:5673:5672", "127.0.0.1:61617:61616"]
  n3:
    <<: *node
    environment: [QUORUMMQ_TRIAL=true, QUORUMMQ_HOME=/var/lib/quorummq/cluster/n3]
    ports: ["127.0.0.1:8082:8080", "127.0.0.1:9092:9090", "127.0.0.1:5674:5672", "127.0.0.1:61618:61616"]
  # Runs a command beside the nodes, as in "docker compose run --rm client status".
  client:
    image: quorummq:local
    profiles: [client]
    command: [status]
    environment:
      - QUORUMMQ_HOME=/var/lib/quorummq/cluster/n1
      # While n1 is down, give a messaging command the option --endpoint http://n2:8080.
      - QUORUMMQ_HOME_ENDPOINT=http://n1:8080
      - QUORUMMQ_SECRET_ID
      - QUORUMMQ_SECRET_KEY
    volumes: ["data:/var/lib/quorummq"]
    healthcheck:
      disable: true

volumes:
  data:
