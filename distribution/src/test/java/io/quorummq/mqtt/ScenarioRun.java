/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import static io.netty.handler.codec.mqtt.MqttMessageType.CONNACK;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBACK;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBCOMP;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBREC;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBREL;
import static io.netty.handler.codec.mqtt.MqttMessageType.SUBACK;
import static io.netty.handler.codec.mqtt.MqttMessageType.UNSUBACK;

import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttUnsubAckMessage;
import io.quorummq.mqtt.Session.Stage;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Runs one scenario on one broker. After each step, it waits for the packets that the specification requires. */
final class ScenarioRun {
    /** Mosquitto counts whole seconds, and checks them once a second. */
    private static final Duration WAIT = Duration.ofSeconds(Interval.SHORT.seconds + 2);

    private static final int NO_SUBSCRIPTION_EXISTED = 0x11;
    /** The packet id of SUBSCRIBE and UNSUBSCRIBE. A message uses its number. */
    private static final int REQUEST_ID = 65_535;

    final Scenario scenario;
    final History history = new History();

    private final Specification specification;
    private final Clients clients;
    private final Set<String> clientIds = new LinkedHashSet<>();
    private List<Connection> interrupted = List.of();
    private boolean isPublishUnfinished;
    private int lastSyncNumber = 60_000;

    ScenarioRun(Scenario scenario, Broker broker, Network network) {
        this.scenario = scenario;
        specification = new Specification(broker.setting());
        clients = new Clients(scenario.name(), broker, network, specification, history);
    }

    void runPhase(int phase) throws InterruptedException {
        attempt(() -> {
            for (var connection : interrupted) {
                connection.drop();
                clients.awaitClosed(connection);
            }
            for (var step : scenario.phases().get(phase)) {
                history.begin(step);
                run(step);
                settle();
            }
        });
    }

    /** Brings all exchanges to a halt, so that the broker's state at the interruption is known. */
    void prepareFor(Broker.Interruption kind) throws InterruptedException {
        attempt(() -> {
            history.begin(kind);
            for (var connection : List.copyOf(clients.active().values())) {
                mute(connection);
            }
            sync();
            interrupted = List.copyOf(clients.active().values());
            clients.active().clear();
            specification.interrupt();
        });
    }

    /** Handles the packets that have arrived after the last step. */
    void catchUp() throws InterruptedException {
        attempt(() -> clients.listen(Duration.ZERO));
    }

    /** Ends all sessions, even after a deviation. */
    void endSessions() throws InterruptedException {
        history.begin("All sessions end");
        clients.closeAll();
        try {
            for (var client : clientIds) {
                endSession(client);
            }
        } catch (Deviation.Fatal e) {
            history.abort(e.deviation);
        }
    }

    private void attempt(Action action) throws InterruptedException {
        try {
            if (!history.isAborted()) {
                action.run();
            }
        } catch (Deviation.Fatal e) {
            history.abort(e.deviation);
            clients.closeAll();
        }
    }

    private void settle() throws InterruptedException {
        if (!isPublishUnfinished) {
            clients.settle();
        }
        // No packet tells when a session has ended, but a connection with the same client id has to wait for it.
        for (var client : specification.takeFormerMembers()) {
            endSession(client);
        }
    }

    private void endSession(String client) throws InterruptedException {
        var connection = clients.open(Step.Connect.clean(client));
        awaitConnAck(connection);
        connection.drop();
        clients.awaitClosed(connection);
    }

    private void run(Step step) throws InterruptedException {
        if (step instanceof Step.Connect connect) {
            connect(connect);
        } else if (step instanceof Step.Disconnect disconnect) {
            disconnect(disconnect);
        } else if (step instanceof Step.Subscribe subscribe) {
            subscribe(subscribe);
        } else if (step instanceof Step.Unsubscribe unsubscribe) {
            unsubscribe(unsubscribe);
        } else if (step instanceof Step.Publish publish) {
            publish(clients.of(publish.client()), publish.messages());
        } else if (step instanceof Step.BeginPublish begin) {
            isPublishUnfinished = true;
            send(clients.of(begin.client()), begin.message());
            expect(clients.of(begin.client()), PUBREC, begin.message());
        } else if (step instanceof Step.FinishPublish finish) {
            finishPublish(finish);
        } else if (step instanceof Step.Acknowledge acknowledge) {
            acknowledge(clients.of(acknowledge.client()), acknowledge.count());
        } else if (step instanceof Step.SetAcks set) {
            acknowledge(clients.of(set.client()), Integer.MAX_VALUE);
            clients.of(set.client()).holdsAcks = set.areHeld();
        } else {
            sync();
            clients.listen(WAIT);
            specification.elapse();
            sync();
        }
    }

    private void connect(Step.Connect step) throws InterruptedException {
        var previous = clients.active().get(step.client());
        if (previous != null) {
            mute(previous);
            clients.active().remove(step.client());
        }
        clientIds.add(step.client());
        specification.connecting(step);
        var connection = clients.open(step);
        specification.connected(step, awaitConnAck(connection));
        clients.active().put(step.client(), connection);
        connection.holdsAcks = step.acks() != Step.Acks.AT_ONCE;
        if (step.acks() == Step.Acks.OLD_AT_ONCE) {
            List.copyOf(specification.session(step.client()).exchanges.values()).stream()
                    .filter(exchange -> exchange.stage == Stage.RECEIVED && exchange.mustBeResent)
                    .forEach(exchange -> clients.acknowledge(connection, exchange));
        }
        if (previous != null) {
            clients.awaitClosed(previous);
        }
    }

    /** Returns whether the session is present. */
    private boolean awaitConnAck(Connection connection) throws InterruptedException {
        var header = ((MqttConnAckMessage) clients.response(connection, CONNACK)).variableHeader();
        if (header.connectReturnCode() != MqttConnectReturnCode.CONNECTION_ACCEPTED) {
            throw new Deviation.Fatal("CONNECT is rejected", connection.client + " " + header);
        }
        return header.isSessionPresent();
    }

    private void disconnect(Step.Disconnect step) throws InterruptedException {
        var connection = clients.of(step.client());
        mute(connection);
        clients.active().remove(step.client());
        specification.disconnect(step);
        if (step.ending() == Step.Ending.DROP) {
            connection.drop();
        } else {
            connection.send(Packets.disconnect(step));
        }
        clients.awaitClosed(connection);
    }

    private void mute(Connection connection) throws InterruptedException {
        connection.isMuted = true;
        clients.flush(connection);
    }

    private void subscribe(Step.Subscribe step) throws InterruptedException {
        var connection = clients.of(step.client());
        step.subscriptions().forEach(subscription -> specification.subscribe(step.client(), subscription));
        connection.send(Packets.subscribe(step.subscriptions(), REQUEST_ID));
        var codes = ((MqttSubAckMessage) clients.response(connection, SUBACK))
                .payload()
                .reasonCodes();
        if (!codes.equals(step.subscriptions().stream().map(Subscription::qos).toList())) {
            throw new Deviation.Fatal("A subscription is not granted", step.client() + " got " + codes);
        }
    }

    private void unsubscribe(Step.Unsubscribe step) throws InterruptedException {
        var connection = clients.of(step.client());
        var expected = specification.unsubscribe(step.client(), step.filter()) ? 0 : NO_SUBSCRIPTION_EXISTED;
        connection.send(MqttMessageBuilders.unsubscribe()
                .messageId(REQUEST_ID)
                .addTopicFilter(step.filter())
                .build());
        var codes = ((MqttUnsubAckMessage) clients.response(connection, UNSUBACK))
                .payload()
                .unsubscribeReasonCodes();
        if (specification.session(step.client()).connect.isMqtt5() && !codes.equals(List.of((short) expected))) {
            history.add(new Deviation("UNSUBACK has the wrong reason code (3.11.3)", step.client() + " got " + codes));
        }
    }

    /** Responses must have the order of the messages (4.6.0-2, 4.6.0-3). */
    private void publish(Connection connection, List<Message> messages) throws InterruptedException {
        messages.forEach(message -> send(connection, message));
        for (var message : messages) {
            if (message.qos() == 1) {
                expect(connection, PUBACK, message);
            } else if (message.qos() == 2) {
                expect(connection, PUBREC, message);
                connection.send(Packets.reply(PUBREL, message.number()));
            }
        }
        for (var message : messages) {
            if (message.qos() == 2) {
                expect(connection, PUBCOMP, message);
            }
        }
        if (messages.get(0).qos() == 0) {
            clients.flush(connection);
        }
    }

    private void send(Connection connection, Message message) {
        specification.publish(connection.client, message);
        connection.send(Packets.publish(message, message.number(), false));
    }

    private void finishPublish(Step.FinishPublish step) throws InterruptedException {
        var connection = clients.of(step.client());
        var message = step.message();
        if (step.repeats()) {
            connection.send(Packets.publish(message, message.number(), true));
            expect(connection, PUBREC, message);
        }
        connection.send(Packets.reply(PUBREL, message.number()));
        expect(connection, PUBCOMP, message);
        isPublishUnfinished = false;
    }

    private void expect(Connection connection, MqttMessageType type, Message message) throws InterruptedException {
        var header =
                (MqttMessageIdVariableHeader) clients.response(connection, type).variableHeader();
        if (header.messageId() != message.number()) {
            history.add(new Deviation(type + " is out of order (4.6)", header + " for " + message));
        } else if (header instanceof MqttPubReplyMessageVariableHeader reply && reply.reasonCode() < 0) {
            throw new Deviation.Fatal(type + " reports an error", header + " for " + message);
        }
    }

    private void acknowledge(Connection connection, int count) {
        List.copyOf(specification.session(connection.client).exchanges.values()).stream()
                .filter(exchange -> exchange.isOnConnection && exchange.stage != Stage.PUBREC_SENT)
                .limit(count)
                .forEach(exchange -> clients.acknowledge(connection, exchange));
    }

    /** Waits for a write of the broker, which follows all of its earlier ones. */
    private void sync() throws InterruptedException {
        var message = Message.plain(++lastSyncNumber, Scenario.topic(scenario.name(), "sync"), Interval.LONG);
        publish(clients.of(Scenario.observer(scenario.name())), List.of(message));
    }

    private interface Action {
        void run() throws InterruptedException;
    }
}
