/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.Credential;
import io.quorummq.model.Client.RejectedException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.qpid.proton.Proton;
import org.apache.qpid.proton.codec.DroppingWritableBuffer;
import org.apache.qpid.proton.message.Message;
import org.apache.qpid.protonj2.buffer.ProtonBufferAllocator;
import org.apache.qpid.protonj2.client.AdvancedMessage;
import org.apache.qpid.protonj2.client.Client;
import org.apache.qpid.protonj2.client.Connection;
import org.apache.qpid.protonj2.client.ConnectionOptions;
import org.apache.qpid.protonj2.client.Delivery;
import org.apache.qpid.protonj2.client.Receiver;
import org.apache.qpid.protonj2.client.ReceiverOptions;
import org.apache.qpid.protonj2.client.Sender;
import org.apache.qpid.protonj2.client.exceptions.ClientException;
import org.apache.qpid.protonj2.client.exceptions.ClientOperationTimedOutException;
import org.jspecify.annotations.Nullable;

/** Transfers the bytes of AMQP messages, which the client library neither encodes nor decodes. */
final class AmqpLink implements Link {
    private final Client client = Client.create();
    private final Connection connection;
    private final Map<String, Sender> senders = new HashMap<>();
    private @Nullable Receiver receiver;
    private byte[] received = {};

    AmqpLink(InetSocketAddress endpoint, Credential login) throws ClientException {
        var millis = PATIENCE.toMillis();
        var options = new ConnectionOptions()
                .user(login.secretId())
                .password(login.secretKey())
                .openTimeout(millis)
                .sendTimeout(millis)
                .idleTimeout(0);
        connection = client.connect(endpoint.getHostString(), endpoint.getPort(), options);
    }

    @Override
    public void send(String queue, Specimen message) throws Exception {
        send(queue, message.encoded().array());
    }

    @Override
    public Map<String, Object> shown() throws Exception {
        var message = Proton.message();
        message.decode(received, 0, received.length);
        var shown = new HashMap<>(message.getApplicationProperties().getValue());
        if (message.getMessageAnnotations() != null) {
            message.getMessageAnnotations().getValue().forEach((name, value) -> shown.put(name.toString(), value));
        }
        return shown;
    }

    @Override
    public void forward(String queue) throws Exception {
        send(queue, received);
    }

    /** Forwards on a link without an address, and changes nothing but the field {@code to}. */
    void relay(String queue) throws Exception {
        var message = Proton.message();
        message.decode(received, 0, received.length);
        message.setAddress(queue);
        send("", encode(message));
    }

    static byte[] encode(Message message) {
        var size = new DroppingWritableBuffer();
        message.encode(size);
        var bytes = new byte[size.position() + 64];
        return Arrays.copyOf(bytes, message.encode(bytes, 0, bytes.length));
    }

    private void send(String queue, byte[] encoded) throws Exception {
        if (!senders.containsKey(queue)) {
            var sender = queue.isEmpty() ? connection.openAnonymousSender() : connection.openSender(queue);
            senders.put(queue, sender.openFuture().get());
        }
        var raw = (AdvancedMessage<?>) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {AdvancedMessage.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "encode" -> ProtonBufferAllocator.defaultAllocator().copy(encoded);
                    case "messageFormat" -> 0;
                    default -> proxy;
                });
        try {
            var state = senders.get(queue)
                    .send(raw)
                    .awaitSettlement(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .remoteState();
            if (!state.isAccepted()) {
                throw new RejectedException("the outcome is " + state.getType());
            }
        } catch (ClientOperationTimedOutException e) {
            throw e;
        } catch (ClientException e) {
            throw new RejectedException(e.toString());
        }
    }

    @Override
    public List<Content> poll(String queue) throws Exception {
        var delivery = next(queue);
        if (delivery == null) {
            return List.of();
        }
        ByteBuffer bytes;
        try (var in = delivery.rawInputStream()) {
            bytes = ByteBuffer.wrap(in.readAllBytes());
        }
        delivery.accept();
        received = bytes.array();
        try {
            return List.of(AmqpDecoder.message(bytes));
        } catch (RuntimeException e) {
            var label = Pattern.compile("[\2-\4](#\\d+)").matcher(new String(bytes.array(), UTF_8));
            return List.of(new Content()
                    .put("correlation-id", label.find() ? label.group(1) : null)
                    .put(Oracle.UNREADABLE, e + " in " + Content.show(bytes)));
        }
    }

    /** Makes the next message a dead letter, and returns whether there was one. */
    boolean reject(String queue) throws ClientException {
        var delivery = next(queue);
        if (delivery != null) {
            delivery.reject("amqp:internal-error", "rejected by the test");
        }
        return delivery != null;
    }

    private @Nullable Delivery next(String queue) throws ClientException {
        if (receiver == null) {
            receiver = connection.openReceiver(
                    queue,
                    new ReceiverOptions().openTimeout(PATIENCE.toMillis()).autoAccept(false));
        }
        return receiver.receive(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        client.close();
    }
}
