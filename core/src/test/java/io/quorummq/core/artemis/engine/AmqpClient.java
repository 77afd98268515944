/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import java.util.concurrent.TimeUnit;
import org.apache.qpid.protonj2.client.Client;
import org.apache.qpid.protonj2.client.Connection;
import org.apache.qpid.protonj2.client.ConnectionOptions;
import org.apache.qpid.protonj2.client.DeliveryState;
import org.apache.qpid.protonj2.client.Message;
import org.apache.qpid.protonj2.client.exceptions.ClientException;

/** A plain AMQP client that adds none of the headers or annotations that a JMS client would. */
public final class AmqpClient implements AutoCloseable {
    private final Client client = Client.create();
    private final Connection connection;

    public AmqpClient(TestEngine engine) throws ClientException {
        this(engine.port());
    }

    public AmqpClient(int port) throws ClientException {
        var options = new ConnectionOptions()
                .user(TestEngine.CREDENTIAL.secretId())
                .password(TestEngine.CREDENTIAL.secretKey());
        connection = client.connect("127.0.0.1", port, options);
    }

    public Connection connection() {
        return connection;
    }

    /** Sends a message and returns the delivery state with which the broker settled it. */
    public DeliveryState send(String address, Message<?> message) throws Exception {
        try (var sender = connection.openSender(address)) {
            var tracker = sender.send(message);
            return tracker.settlementFuture().get(10, TimeUnit.SECONDS).remoteState();
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
