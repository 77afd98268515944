/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.Credential;
import io.quorummq.model.Client.RejectedException;
import io.quorummq.replication.state.ReplicatedState.Outcome;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.qpid.protonj2.client.ConnectionOptions;
import org.apache.qpid.protonj2.client.Message;
import org.apache.qpid.protonj2.client.Sender;
import org.apache.qpid.protonj2.client.SenderOptions;
import org.apache.qpid.protonj2.client.Session;
import org.apache.qpid.protonj2.client.exceptions.ClientLinkRemotelyClosedException;
import org.apache.qpid.protonj2.client.exceptions.ClientSendTimedOutException;
import org.apache.qpid.protonj2.client.exceptions.ClientTransactionRolledBackException;

/** Sends AMQP 1.0 messages without the optional fields that the JMS libraries always set. */
record BareAmqpClient(InetSocketAddress endpoint, Credential login) implements Client {
    @Override
    public void send(Destination to, Outgoing message) throws Exception {
        use(to, message.scenario().has(Feature.FULL_QUEUE), (session, sender) -> send(sender, message));
    }

    @Override
    public void sendInTransaction(Destination to, List<Outgoing> messages, Outgoing decoy) throws Exception {
        use(to, false, (session, sender) -> {
            session.beginTransaction();
            send(sender, decoy);
            session.rollbackTransaction();
            session.beginTransaction();
            for (var message : messages) {
                send(sender, message);
            }
            session.commitTransaction();
        });
    }

    private void use(Destination to, boolean mayBeFull, Sends sends) throws Exception {
        try (var client = org.apache.qpid.protonj2.client.Client.create()) {
            var options = new ConnectionOptions()
                    .user(login.secretId())
                    .password(login.secretKey())
                    .openTimeout(PATIENCE.toMillis());
            var session = client.connect(endpoint.getHostString(), endpoint.getPort(), options)
                    .openSession();
            // The broker gives no credit for a full queue.
            var link = new SenderOptions()
                    .openTimeout(PATIENCE.toMillis())
                    .sendTimeout(mayBeFull ? 2000 : PATIENCE.toMillis());
            if (to.isTopic()) {
                link.targetOptions().capabilities("topic");
            }
            sends.run(session, session.openSender(to.address(), link));
        } catch (ClientLinkRemotelyClosedException
                | ClientTransactionRolledBackException
                | ClientSendTimedOutException e) {
            throw new RejectedException(e);
        }
    }

    private static void send(Sender sender, Outgoing outgoing) throws Exception {
        Message<?> message =
                outgoing.isBinary() ? Message.create(outgoing.body().getBytes(UTF_8)) : Message.create(outgoing.body());
        if (outgoing.isPersistent()) {
            message.durable(true);
        }
        if (!outgoing.delay().isZero()) {
            message.annotation("x-opt-delivery-delay", outgoing.delay().toMillis());
        }
        if (!outgoing.timeToLive().isZero()) {
            message.timeToLive(outgoing.timeToLive().toMillis());
        }
        if (outgoing.group().isPresent()) {
            message.groupId(outgoing.group().get());
        }
        var state = sender.send(message)
                .awaitSettlement(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .remoteState();
        if (!state.isAccepted()) {
            throw new RejectedException("the outcome is " + state.getType());
        }
    }

    @Override
    public List<Received> receive(Destination from, int count, Outcome outcome, Duration wait) {
        throw new UnsupportedOperationException();
    }

    private interface Sends {
        void run(Session session, Sender sender) throws Exception;
    }
}
