/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import static io.netty.handler.codec.mqtt.MqttMessageType.PUBACK;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBCOMP;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBREC;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.quorummq.mqtt.Session.Exchange;
import io.quorummq.mqtt.Session.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The connections of one scenario to one broker. While it waits, it checks and acknowledges the messages that arrive. */
final class Clients {
    private static final int UNUSED_PACKET_ID = 65_534;

    private final String scenario;
    private final Broker broker;
    private final Network network;
    private final Specification specification;
    private final DeliveryCheck check;
    private final History history;
    private final BlockingQueue<Connection.Event> events = new LinkedBlockingQueue<>();
    private final List<Connection> opened = new ArrayList<>();
    /** The connections from CONNACK until the scenario ends them. Messages on any other count as lost on the way. */
    private final Map<String, Connection> active = new LinkedHashMap<>();

    Clients(String scenario, Broker broker, Network network, Specification specification, History history) {
        this.scenario = scenario;
        this.broker = broker;
        this.network = network;
        this.specification = specification;
        this.history = history;
        check = new DeliveryCheck(specification, history::add);
    }

    /** Connects and sends CONNECT. */
    Connection open(Step.Connect step) throws InterruptedException {
        var connection = new Connection(step.client(), network, broker.endpoint(), events);
        opened.removeIf(old -> old.isClosed);
        opened.add(connection);
        connection.send(Packets.connect(step, broker.login()));
        return connection;
    }

    Map<String, Connection> active() {
        return active;
    }

    Connection of(String client) {
        return Optional.ofNullable(active.get(client)).orElseThrow();
    }

    /** Waits for the next response of this type. */
    MqttMessage response(Connection connection, MqttMessageType type) throws InterruptedException {
        Supplier<Optional<MqttMessage>> first = () -> connection.responses.stream()
                .filter(packet -> packet.fixedHeader().messageType() == type)
                .findFirst();
        await(
                () -> first.get().isPresent() || connection.isClosed,
                () -> new Deviation(type + " is missing", connection.client));
        var packet = first.get().orElseThrow(() -> closed(connection));
        connection.responses.remove(packet);
        return packet;
    }

    /** Waits until the broker has handled all packets of the connection. A PINGRESP could overtake them. */
    void flush(Connection connection) throws InterruptedException {
        connection.send(Packets.reply(MqttMessageType.PUBREL, UNUSED_PACKET_ID));
        response(connection, PUBCOMP);
    }

    void awaitClosed(Connection connection) throws InterruptedException {
        await(() -> connection.isClosed, () -> new Deviation("A connection stays open", connection.client));
    }

    /** Waits for all packets that the broker owes. */
    void settle() throws InterruptedException {
        await(
                () -> specification.missing().isEmpty(),
                () -> specification.missing().orElseThrow());
    }

    private void await(BooleanSupplier isDone, Supplier<Deviation> otherwise) throws InterruptedException {
        var patience = broker.patience(history.steps());
        while (!isDone.getAsBoolean()) {
            var event = events.poll(patience.toMillis() / 4, TimeUnit.MILLISECONDS);
            if (event != null) {
                handle(event);
            } else if (network.isSilentFor(patience)) {
                throw new Deviation.Fatal(
                        otherwise.get().rule(), otherwise.get().detail());
            }
        }
    }

    /** Handles all that has arrived or arrives within this time. */
    void listen(Duration time) throws InterruptedException {
        var end = System.nanoTime() + time.toNanos();
        Connection.Event event;
        while ((event = events.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS)) != null) {
            handle(event);
        }
    }

    private void handle(Connection.Event event) {
        var connection = event.connection();
        var isActive = connection.equals(active.get(connection.client));
        if (event.content() instanceof Received message) {
            if (isActive) {
                received(connection, message);
            }
        } else if (event.content() instanceof MqttMessage packet) {
            if (packet.decoderResult().isFailure()) {
                throw new Deviation.Fatal("A packet is malformed", connection.client + " " + packet.decoderResult());
            } else if (packet.fixedHeader().messageType() != MqttMessageType.PUBREL) {
                connection.responses.add(packet);
            } else if (isActive) {
                released(connection, ((MqttMessageIdVariableHeader) packet.variableHeader()).messageId());
            }
        } else {
            connection.isClosed = true;
            if (isActive) {
                throw closed(connection);
            }
        }
    }

    private static Deviation.Fatal closed(Connection connection) {
        return new Deviation.Fatal("The broker closes a connection", connection.client + " " + connection.responses);
    }

    private void received(Connection connection, Received packet) {
        var session = specification.session(connection.client);
        if (isOfOtherScenario(connection, packet)) {
            check.reused(session, packet);
            if (packet.flags().qos() > 0 && !connection.isMuted) {
                connection.send(Packets.reply(packet.flags().qos() == 1 ? PUBACK : PUBREC, packet.packetId()));
            }
            return;
        }
        history.note(connection.client + " gets " + packet);
        check.received(session, packet)
                .filter(exchange -> !connection.isMuted && (!connection.holdsAcks || exchange.stage != Stage.RECEIVED))
                .ifPresent(exchange -> acknowledge(connection, exchange));
    }

    private boolean isOfOtherScenario(Connection connection, Received packet) {
        return connection.client.equals(Scenario.listener(scenario))
                && packet.topic().startsWith("t/")
                && !packet.topic().startsWith(Scenario.topic(scenario, ""))
                && (packet.label().isEmpty() || packet.label().startsWith(packet.topic() + " "));
    }

    private void released(Connection connection, int packetId) {
        var exchange = specification.session(connection.client).exchanges.get(packetId);
        if (exchange == null) {
            if (!connection.isMuted) {
                connection.send(Packets.reply(PUBCOMP, packetId));
            }
            return;
        }
        history.note(connection.client + " gets PUBREL " + packetId);
        if (exchange.stage == Stage.RECEIVED && exchange.mustBeResent) {
            history.add(new Deviation("PUBREL precedes PUBREC (4.3.3)", connection.client + " " + exchange.packet));
        }
        exchange.stage = Stage.PUBREL_RECEIVED;
        exchange.isOnConnection = true;
        if (!connection.holdsAcks && !connection.isMuted) {
            acknowledge(connection, exchange);
        }
    }

    /** Sends the client's next packet of the exchange. */
    void acknowledge(Connection connection, Exchange exchange) {
        var type = exchange.qos() == 1 ? PUBACK : exchange.stage == Stage.PUBREL_RECEIVED ? PUBCOMP : PUBREC;
        var packetId = exchange.packet.packetId();
        connection.send(Packets.reply(type, packetId));
        if (connection.holdsAcks) {
            history.note(connection.client + " sends " + type + " " + packetId);
        }
        if (type == PUBREC) {
            exchange.stage = Stage.PUBREC_SENT;
        } else if (type == PUBACK && !exchange.isOnConnection) {
            exchange.stage = Stage.PUBACK_SENT;
        } else {
            specification.session(connection.client).exchanges.remove(packetId);
        }
    }

    void closeAll() {
        active.clear();
        opened.forEach(Connection::close);
    }
}
