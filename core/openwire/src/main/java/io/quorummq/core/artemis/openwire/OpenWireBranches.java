/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.netty.util.AttributeKey;
import io.quorummq.core.artemis.security.xa.SessionResourceManager;
import io.quorummq.core.artemis.security.xa.XaOwnerRegistry;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireConnection;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireInterceptor;
import org.apache.activemq.artemis.core.protocol.openwire.amq.AMQConsumer;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.RefsOperation;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionPropertyIndexes;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.TransactionInfo;
import org.jspecify.annotations.Nullable;

/**
 * Corrects the commands of an OpenWire connection that resumes, joins or interleaves XA branches.
 *
 * <p>Whenever a session leaves a branch, its consumers acknowledge the range of all messages since the last outcome that they
 * learned. They never learn an outcome if the session starts or resumes a branch before it. A range can therefore repeat
 * messages that are acknowledged, in which case Artemis ignores all of it, or messages that were rolled back.
 */
final class OpenWireBranches {
    private static final AttributeKey<OpenWireBranches> KEY = AttributeKey.valueOf("quorummq-openwire-branches");

    /** Branches that another connection completes are remembered until newer ones displace them. */
    private static final int STARTED_MAX = 256;

    /** Holds digests, because a client chooses the length of an ID. */
    private final Set<UUID> started = new LinkedHashSet<>();

    private final Map<ServerConsumer, Range> lastRanges = new HashMap<>();

    private OpenWireBranches() {}

    /** Returns an interceptor for incoming commands. It must follow the one that identifies the caller. */
    static OpenWireInterceptor interceptor(ActiveMQServer server) {
        return (command, connection) -> {
            if (command instanceof TransactionInfo request && request.getTransactionId() instanceof Xid xid) {
                of(connection).onTransaction(request, xid, peek(server, xid));
            } else if (command instanceof MessageAck ack
                    && ack.isStandardAck()
                    && ack.getTransactionId() instanceof Xid xid) {
                var branch = peek(server, xid);
                if (branch != null) {
                    of(connection).onAck(new OpenWireAck(ack, (OpenWireConnection) connection), branch);
                }
            }
            return true;
        };
    }

    private static OpenWireBranches of(RemotingConnection connection) {
        var state = OpenWireCommands.channelOf(connection).attr(KEY);
        if (state.get() == null) {
            state.set(new OpenWireBranches());
        }
        return state.get();
    }

    private static @Nullable Transaction peek(ActiveMQServer server, Xid xid) {
        return ((SessionResourceManager) server.getResourceManager()).peek(new XidImpl(xid));
    }

    private void onTransaction(TransactionInfo command, Xid xid, @Nullable Transaction branch) {
        var type = command.getType();
        var id = UUID.nameUUIDFromBytes(XaOwnerRegistry.key(xid).getBytes(StandardCharsets.UTF_8));
        if (type == TransactionInfo.BEGIN) {
            lastRanges.replaceAll((consumer, range) -> range.afterBegin());
            if (!started.add(id)) {
                // This resumes the branch. Artemis would log a duplicate, or replace a branch that has timed out with
                // an empty one, whose commit succeeds. A repeated END has no effect.
                command.setType(TransactionInfo.END);
            } else if (started.size() > STARTED_MAX) {
                started.remove(started.iterator().next());
            }
        } else if (type != TransactionInfo.END) {
            started.remove(id);
        }
        if ((type == TransactionInfo.PREPARE || type == TransactionInfo.COMMIT_ONE_PHASE)
                && branch != null
                && branch.getState() == Transaction.State.ROLLBACK_ONLY) {
            leaveWithConsumers(branch);
        }
    }

    /** The client redelivers the messages of a failed branch by itself, but Artemis expects that only of a requested rollback. */
    private void leaveWithConsumers(Transaction branch) {
        if (!(branch.getProperty(TransactionPropertyIndexes.REFS_OPERATION) instanceof RefsOperation acknowledged)) {
            return;
        }
        var consumers = new HashMap<Long, ServerConsumer>();
        for (var range : lastRanges.values()) {
            if (range.branch.equals(branch) && !range.isOutcomeMissed) {
                range.consumers.forEach(consumer -> consumers.put(consumer.getID(), consumer));
            }
        }
        var refs = acknowledged.getReferencesToAcknowledge();
        for (var each = refs.listIterator(refs.size()); each.hasPrevious(); ) {
            var ref = each.previous();
            var consumer = ref.hasConsumerId() ? consumers.get(ref.getConsumerId()) : null;
            if (consumer != null && !consumer.isClosed()) {
                each.remove();
                ref.incrementDeliveryCount();
                consumer.backToDelivering(ref);
                ((AMQConsumer) consumer.getProtocolData()).addRolledback(ref);
            }
        }
    }

    /** Narrows the range to the messages that it adds, or fails the branch if the client and the broker disagree on them. */
    private void onAck(OpenWireAck ack, Transaction branch) {
        var consumers = ack.consumers();
        if (consumers.isEmpty()) {
            return;
        }
        var first = ack.first();
        var last = ack.last();
        var count = ack.count();
        lastRanges.keySet().removeIf(ServerConsumer::isClosed);
        var previous = lastRanges.put(consumers.get(0), new Range(consumers, first, count, branch, false));
        var repeated =
                previous != null && previous.isOutcomeMissed && previous.first.equals(first) ? previous.count : 0;
        var added = count - repeated;
        if (repeated > 0 && added > 0) {
            // After a rollback, the application may have received the repeated messages again.
            var isRetry = previous != null && previous.branch.getState() == Transaction.State.ROLLEDBACK;
            if (!isRetry && ack.narrowToLast(added, consumers)) {
                return;
            }
        } else if (ack.isIdentifiable(consumers)) {
            return;
        }
        // After the rollback, the client redelivers the whole range itself.
        ack.ignore();
        branch.markAsRollbackOnly(new ActiveMQIllegalStateException("The acknowledgement of messages " + first + " to "
                + last + " includes messages of another transaction. If this error repeats, recreate the consumer."));
    }

    /** @param isOutcomeMissed whether the consumer may not learn the outcome; a BEGIN does not name its session */
    private record Range(
            List<ServerConsumer> consumers, MessageId first, int count, Transaction branch, boolean isOutcomeMissed) {
        Range afterBegin() {
            var isComplete = branch.getState() == Transaction.State.COMMITTED
                    || branch.getState() == Transaction.State.ROLLEDBACK;
            return isComplete ? this : new Range(consumers, first, count, branch, true);
        }
    }
}
