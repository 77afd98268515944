/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.config.Port;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.util.function.BooleanSupplier;
import org.apache.qpid.proton.amqp.messaging.Accepted;
import org.apache.qpid.proton.amqp.messaging.Source;
import org.apache.qpid.proton.amqp.messaging.Target;
import org.apache.qpid.proton.engine.Connection;
import org.apache.qpid.proton.engine.Sender;
import org.apache.qpid.proton.engine.Transport;

/**
 * Sends one AMQP message that is already encoded. The fault-injection test uses it for
 * messages that a JMS client cannot encode.
 */
final class RawAmqpSender {
    private static final int RESPONSE_MILLIS_MAX = 60_000;

    private final Socket socket;
    private final Transport transport = Transport.Factory.create();

    private RawAmqpSender(Socket socket) {
        this.socket = socket;
    }

    /** Sends the message and returns when the node has accepted it. */
    static void send(LocalCluster cluster, LocalNode node, String queue, byte[] message) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(node.socketAddress(Port.AMQP), RESPONSE_MILLIS_MAX);
            socket.setSoTimeout(RESPONSE_MILLIS_MAX);
            var sender = new RawAmqpSender(socket);
            var credential = cluster.access().credential();
            sender.transport.sasl().plain(credential.secretId(), credential.secretKey());
            sender.transfer(sender.attach(queue), message);
        }
    }

    private Sender attach(String queue) throws IOException {
        var connection = Connection.Factory.create();
        connection.setContainer("torture-" + socket.getLocalPort());
        transport.bind(connection);
        connection.open();
        var session = connection.session();
        session.open();
        var target = new Target();
        target.setAddress(queue);
        var link = session.sender(queue);
        link.setSource(new Source());
        link.setTarget(target);
        link.open();
        exchangeUntil(() -> link.getCredit() > 0);
        return link;
    }

    private void transfer(Sender link, byte[] message) throws IOException {
        var delivery = link.delivery(new byte[] {0});
        link.send(message, 0, message.length);
        link.advance();
        exchangeUntil(() -> delivery.getRemoteState() != null);
        if (!(delivery.getRemoteState() instanceof Accepted)) {
            throw new IOException("the message was not accepted: " + delivery.getRemoteState());
        }
    }

    private void exchangeUntil(BooleanSupplier isDone) throws IOException {
        while (!isDone.getAsBoolean()) {
            for (var pending = transport.pending(); pending > 0; pending = transport.pending()) {
                var output = new byte[pending];
                transport.head().get(output);
                socket.getOutputStream().write(output);
                transport.pop(pending);
            }
            var input = new byte[Math.max(0, transport.capacity())];
            var read = socket.getInputStream().read(input);
            if (read <= 0) {
                throw new EOFException("the node closed the connection: " + transport.getCondition());
            }
            transport.tail().put(input, 0, read);
            transport.process();
        }
    }
}
