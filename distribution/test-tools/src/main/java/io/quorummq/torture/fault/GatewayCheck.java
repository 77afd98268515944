/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.config.Port;
import io.quorummq.localcluster.LocalNode;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicReference;

/** Checks, in a run of the fault-injection test, which nodes accept clients. */
record GatewayCheck(FaultContext context) {
    private static final int CONNECT_MILLIS_MAX = 5000;

    /** Fails unless every node is running and soon reports that it is ready. */
    void requireAllReady() throws Exception {
        for (var node : context.cluster().nodes()) {
            FaultWaits.until(context, FaultWaits.RECOVERY_MAX, node.label() + " is not ready", () -> {
                node.requireAlive();
                return node.isReady();
            });
        }
    }

    /** Fails unless a core client and an AMQP client can soon log in through every node. */
    void requireAllServe() throws Exception {
        requireAllReady();
        for (var node : context.cluster().nodes()) {
            for (var protocol : JmsProtocol.values()) {
                var failure = new AtomicReference<JMSException>();
                FaultWaits.until(
                        context,
                        FaultWaits.RECOVERY_MAX,
                        () -> "%s does not serve %s clients: %s".formatted(node.label(), protocol, failure.get()),
                        () -> logsIn(protocol, node, failure));
            }
        }
    }

    private boolean logsIn(JmsProtocol protocol, LocalNode node, AtomicReference<JMSException> failure) {
        try (var connection = protocol.connect(context.cluster(), node)) {
            connection.createSession().close();
            return true;
        } catch (JMSException e) {
            failure.set(e);
            return false;
        }
    }

    /** Fails unless the node soon refuses connections, so that its clients try another node. */
    void requireRefusal(LocalNode node, String because) throws Exception {
        FaultWaits.require(
                context,
                FaultWaits.RECOVERY_MAX,
                () -> node.label() + " still accepts clients although " + because,
                () -> rejectsConnections(node));
    }

    /** Returns whether the node refuses connections to its core and AMQP ports. */
    static boolean rejectsConnections(LocalNode node) {
        return rejectsConnections(node, Port.CORE) && rejectsConnections(node, Port.AMQP);
    }

    private static boolean rejectsConnections(LocalNode node, Port port) {
        try (var socket = new Socket()) {
            socket.connect(node.socketAddress(port), CONNECT_MILLIS_MAX);
            return false;
        } catch (IOException e) {
            return e instanceof ConnectException;
        }
    }
}
