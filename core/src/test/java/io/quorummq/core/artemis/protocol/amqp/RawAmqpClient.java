/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.TestEngine;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.qpid.proton.Proton;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.messaging.Accepted;
import org.apache.qpid.proton.amqp.messaging.Source;
import org.apache.qpid.proton.amqp.messaging.Target;
import org.apache.qpid.proton.amqp.messaging.TerminusDurability;
import org.apache.qpid.proton.amqp.messaging.TerminusExpiryPolicy;
import org.apache.qpid.proton.amqp.transport.DeliveryState;
import org.apache.qpid.proton.engine.Delivery;
import org.apache.qpid.proton.engine.EndpointState;
import org.apache.qpid.proton.engine.Receiver;
import org.apache.qpid.proton.engine.Sender;
import org.apache.qpid.proton.engine.Session;
import org.apache.qpid.proton.engine.Transport;

/** An AMQP client on Proton's engine, for tests that choose each byte of a message and each step of a settlement. */
final class RawAmqpClient implements AutoCloseable {
    private final Socket socket;
    private final Transport transport = Proton.transport();
    private final Session session;
    private int names;

    RawAmqpClient(TestEngine engine) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), engine.port());
        socket.setSoTimeout(30_000);
        var sasl = transport.sasl();
        sasl.client();
        sasl.plain(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey());
        var connection = Proton.connection();
        connection.setContainer(UUID.randomUUID().toString());
        transport.bind(connection);
        connection.open();
        session = connection.session();
        session.open();
        until(() -> session.getRemoteState() == EndpointState.ACTIVE);
    }

    /** Sends an encoded message, and waits until the broker has accepted it. */
    void send(String address, byte[] message) throws IOException {
        var target = new Target();
        target.setAddress(address);
        assertThat(transfer(openSender(target), message)).isInstanceOf(Accepted.class);
    }

    Sender openSender(org.apache.qpid.proton.amqp.transport.Target target) throws IOException {
        var sender = session.sender("link-" + ++names);
        sender.setSource(new Source());
        sender.setTarget(target);
        sender.open();
        until(() -> sender.getCredit() > 0);
        return sender;
    }

    DeliveryState transfer(Sender sender, byte[] message) throws IOException {
        var delivery = sender.delivery(new byte[] {(byte) ++names});
        sender.send(message, 0, message.length);
        sender.advance();
        until(() -> delivery.getRemoteState() != null);
        return delivery.getRemoteState();
    }

    Receiver openReceiver(String address) {
        return openReceiver(address, source -> {});
    }

    Receiver openReceiver(String address, Consumer<Source> options) {
        var receiver = session.receiver("link-" + ++names);
        var source = new Source();
        source.setAddress(address);
        options.accept(source);
        receiver.setSource(source);
        receiver.setTarget(new Target());
        receiver.open();
        return receiver;
    }

    /** Attaches a link without a source and closes it. Returns whether the broker has found a subscription for it. */
    boolean unsubscribe(String linkName) throws IOException {
        var receiver = session.receiver(linkName);
        receiver.setTarget(new Target());
        receiver.open();
        until(() -> receiver.getRemoteState() != EndpointState.UNINITIALIZED);
        var isFound = receiver.getRemoteSource() != null;
        close(receiver);
        return isFound;
    }

    /** Creates a durable subscription, and closes its link. */
    void subscribe(String topic, String linkName) throws IOException {
        var source = new Source();
        source.setAddress(topic);
        source.setCapabilities(Symbol.valueOf("topic"));
        source.setDurable(TerminusDurability.UNSETTLED_STATE);
        source.setExpiryPolicy(TerminusExpiryPolicy.NEVER);
        var receiver = session.receiver(linkName);
        receiver.setSource(source);
        receiver.setTarget(new Target());
        receiver.open();
        until(() -> receiver.getRemoteState() != EndpointState.UNINITIALIZED);
        close(receiver);
    }

    private void close(Receiver receiver) throws IOException {
        receiver.close();
        until(() -> receiver.getRemoteState() == EndpointState.CLOSED);
        receiver.free();
    }

    /** Returns the next delivery, whose context is the encoded message. */
    Delivery receive(Receiver receiver) throws IOException {
        receiver.flow(1);
        until(() -> receiver.current() != null && !receiver.current().isPartial());
        var delivery = receiver.current();
        var message = new byte[delivery.available()];
        receiver.recv(message, 0, message.length);
        receiver.advance();
        delivery.setContext(message);
        return delivery;
    }

    /** Sends the changes that the caller has made. */
    void flush() throws IOException {
        while (transport.pending() > 0) {
            var output = new byte[transport.pending()];
            transport.head().get(output);
            socket.getOutputStream().write(output);
            transport.pop(output.length);
        }
    }

    private void until(BooleanSupplier condition) throws IOException {
        for (flush(); !condition.getAsBoolean(); flush()) {
            var input = new byte[Math.max(0, transport.capacity())];
            var length = input.length == 0 ? -1 : socket.getInputStream().read(input);
            if (length < 0) {
                throw new EOFException("The broker closed the connection: "
                        + session.getConnection().getRemoteCondition());
            }
            transport.tail().put(input, 0, length);
            transport.process();
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
