/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.artemis.connection.flow.UnconfirmedProducers;
import io.quorummq.core.artemis.extension.Confirmation;
import io.quorummq.core.artemis.extension.DiscardedBody;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.limit.LimitExceededException;
import io.quorummq.core.artemis.message.convert.StoredBody;
import io.quorummq.core.artemis.message.unreadable.MessageProbe;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.artemis.queue.routing.Undeliverable;
import io.quorummq.core.artemis.queue.routing.UnstoredMessages;
import io.quorummq.core.artemis.storage.HeldBody;
import io.quorummq.core.artemis.tenant.TenantResolver;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what follows from a rejected send, so that none looks successful. If its producer cannot be told, the message
 * becomes a dead letter. Where that would bypass a permission or a limit, the connection is closed instead.
 */
public record RejectedSends(ActiveMQServer server, ServerSession session, SendPolicy policy) {
    private static final Logger LOG = LoggerFactory.getLogger(RejectedSends.class);
    private static final int CAUSE_CHARACTERS_MAX = 300;

    /**
     * Throws the rejection of a send, unless a dead letter was stored and the client has no use for the error. The caller
     * must have {@linkplain HeldBody held the body} since before the send.
     *
     * @param address the destination without the acceptor's prefix
     */
    public void settleOrThrow(
            @Nullable Transaction tx, @Nullable SimpleString address, Message message, Exception rejection)
            throws Exception {
        if (SendTransaction.includesSend(session, tx)) {
            if (rejection instanceof ActiveMQException known && confirmationOf(message) != Confirmation.AWAITED) {
                SendTransaction.fail(session, tx, known);
            }
            throw rejection;
        }
        if (!settle(address, message, rejection)) {
            throw rejection;
        }
        UnstoredMessages.deleteBody(message);
        message.setUserContext(RejectedSends.class, true);
    }

    /** Settles an unconfirmed message that was rejected before a session had it. All sessions of a client have one user. */
    public static void settleEarly(
            ActiveMQServer server, SendPolicy policy, RemotingConnection client, Message message, Exception rejection) {
        var address = message.getAddressSimpleString();
        server.getSessions(client.getID().toString()).stream()
                .findAny()
                .ifPresent(session -> new RejectedSends(server, session, policy)
                        .settle(address == null ? null : session.removePrefix(address), message, rejection));
        UnstoredMessages.deleteBody(message);
    }

    /** Returns whether a send that has returned normally has stored a dead letter instead of this message. */
    public static boolean isDeadLettered(Message message) {
        return message.getUserContext(RejectedSends.class) != null;
    }

    /** Returns true if the send is settled, and false if the client is to get the error. */
    private boolean settle(@Nullable SimpleString address, Message message, Exception rejection) {
        var confirmation = confirmationOf(message);
        if (confirmation == Confirmation.AWAITED || (address != null && isLateReply(address, rejection))) {
            return false;
        }
        if (address != null && deadLetter(address, message, rejection)) {
            return confirmation == Confirmation.NONE;
        }
        UnconfirmedProducers.disconnect(server, session.getRemotingConnection(), causeOf(rejection));
        return false;
    }

    private Confirmation confirmationOf(Message message) {
        return UnconfirmedProducers.confirmationOf(session.getRemotingConnection(), message);
    }

    /** A temporary queue has ended with its only possible consumer. */
    private boolean isLateReply(SimpleString address, Exception rejection) {
        return TenantResolver.isGeneratedName(address.toString())
                && server.getAddressInfo(address) == null
                && rejection instanceof ActiveMQException known
                && switch (known.getType()) {
                    case QUEUE_DOES_NOT_EXIST, ADDRESS_DOES_NOT_EXIST -> true;
                    default -> false;
                };
    }

    private boolean deadLetter(SimpleString destination, Message message, Exception rejection) {
        var address = CompositeAddress.extractAddressName(destination);
        var queue = CompositeAddress.extractQueueName(destination);
        if (isForPermissionOrCapacity(rejection)
                || DiscardedBody.reasonOf(message) != null
                || server.getPagingManager().isDiskFull()
                || InternalQueues.of(queue).isPresent()
                || MessageProbe.faultOf(message).isPresent()) {
            return false;
        }
        try {
            // Most rules apply before Artemis checks the permission.
            server.getSecurityStore()
                    .check(
                            address,
                            CompositeAddress.isFullyQualified(destination) ? queue : null,
                            CheckType.SEND,
                            session);
            var deadLetters = DeadLetters.of(server);
            var repeated = identityIfForwarded(destination, message);
            if (repeated != null && deadLetters.ofForwardedSends().contains(repeated)) {
                return true;
            }
            policy.admitDeadLetter(address, message);
            var isStored = deadLetters.storeUndeliverableCopy(
                    message, new Undeliverable(destination, causeOf(rejection), false, false), null);
            if (isStored && repeated != null) {
                deadLetters.ofForwardedSends().add(repeated);
            }
            return isStored;
        } catch (Exception e) {
            LOG.debug("Failed to dead-letter a rejected message to {}", destination, e);
            return false;
        }
    }

    /** Returns what is equal for all attempts of a bridge to send the message, or null if no bridge can have sent it. */
    private @Nullable UUID identityIfForwarded(SimpleString destination, Message message) throws IOException {
        var sourceId = UnconfirmedProducers.sourceIdOf(message);
        if (sourceId == 0) {
            return null;
        }
        // An application can send a message that it has received several times, with other contents or ids.
        var properties = message.getPropertyNames().stream()
                .filter(name -> !name.toString().startsWith("_")) // Brokers add these, some with the time.
                .sorted()
                .map(name -> new Object[] {name, message.getObjectProperty(name)})
                .toArray();
        try (var body = new CheckedInputStream(StoredBody.openStored(message), new CRC32C())) {
            body.transferTo(OutputStream.nullOutputStream());
            var parts = List.of(
                    String.valueOf(session.getValidatedUser()),
                    destination,
                    sourceId,
                    String.valueOf(message.getUserID()),
                    String.valueOf(message.getGroupID()),
                    String.valueOf(message.getLastValueProperty()),
                    message.getTimestamp(),
                    Arrays.deepToString(properties),
                    body.getChecksum().getValue());
            return UUID.nameUUIDFromBytes(parts.toString().getBytes(UTF_8));
        }
    }

    private static boolean isForPermissionOrCapacity(Exception rejection) {
        if (rejection instanceof SendRejectedException own) {
            return own.isForCapacity();
        }
        return rejection instanceof LimitExceededException
                || (rejection instanceof ActiveMQException known
                        && switch (known.getType()) {
                            case SECURITY_EXCEPTION, ADDRESS_FULL, IO_ERROR -> true;
                            default -> false;
                        });
    }

    private static String causeOf(Exception rejection) {
        return LineSanitizer.of(
                rejection.getMessage() == null ? rejection.toString() : rejection.getMessage(), CAUSE_CHARACTERS_MAX);
    }
}
