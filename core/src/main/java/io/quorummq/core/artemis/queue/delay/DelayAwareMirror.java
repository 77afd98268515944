/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.artemis.storage.message.DelayTicket;
import java.util.List;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.core.server.mirror.MirrorController;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.protocol.amqp.connect.mirror.AMQPMirrorControllerAggregation;
import org.apache.activemq.artemis.protocol.amqp.connect.mirror.AMQPMirrorControllerSource;
import org.apache.activemq.artemis.protocol.amqp.connect.mirror.AckManagerProvider;
import org.jspecify.annotations.Nullable;

/**
 * Hides the delay buckets from the mirrors of this broker. A delayed message is mirrored when it is sent and when it is
 * finally removed, under the same id, and its moves in between are not mirrored. Artemis would ignore what happens in
 * the buckets, which are internal queues, and mirror the other half of each move.
 */
public final class DelayAwareMirror implements MirrorController {

    private final MirrorController mirrors;
    private final MirrorIds ids;

    private DelayAwareMirror(MirrorController mirrors, MirrorIds ids) {
        this.mirrors = mirrors;
        this.ids = ids;
    }

    /** Places an instance between the server's routing and the given controller. */
    public static void install(ActiveMQServer server, MirrorController mirrors) {
        var ids = new MirrorIds(server);
        server.getPostOffice().setMirrorControlSource(new DelayAwareMirror(mirrors, ids));
        // In a dual mirror, the other broker acknowledges this broker's messages by the same ids.
        ArtemisFields.MIRROR_ID_SUPPLIER.set(AckManagerProvider.getManager(server), ids);
    }

    @Override
    public void sendMessage(Transaction tx, Message message, RoutingContext context) {
        var routed = context;
        if (MirrorIds.isRecorded(message)) {
            if (tx instanceof Move move && !move.isMirroring) {
                return;
            }
            // The original context lists only the bucket.
            routed = new RoutingContextImpl(tx).setMirrorSource(context.getMirrorSource());
            routed.setAddress(context.getAddress(message));
        }
        // Artemis mirrors a copy in these cases. Its own copy loses the mirror id, and parts of a large AMQP message.
        mirrors.sendMessage(tx, message.isPaged() || isBacklogPaging() ? new StandIn(message, ids) : message, routed);
    }

    private boolean isBacklogPaging() {
        var all = mirrors instanceof AMQPMirrorControllerAggregation several
                ? several.getPartitions()
                : List.of((AMQPMirrorControllerSource) mirrors);
        return all.stream()
                .anyMatch(mirror -> mirror.getSnfQueue().getPagingStore().isStorePaging());
    }

    @Override
    public void preAcknowledge(@Nullable Transaction tx, MessageReference ref, AckReason reason) throws Exception {
        if (tx instanceof Move && reason == AckReason.NORMAL) {
            return;
        }
        var mirrored = !ref.getQueue().isInternalQueue() && MirrorIds.isRecorded(ref.getMessage())
                ? MessageReference.Factory.createReference(new StandIn(ref.getMessage(), ids), ref.getQueue())
                : ref;
        mirrors.preAcknowledge(tx, mirrored, reason);
    }

    @Override
    public void postAcknowledge(MessageReference ref, AckReason reason) throws Exception {
        mirrors.postAcknowledge(ref, reason);
    }

    @Override
    public void addAddress(AddressInfo address) throws Exception {
        mirrors.addAddress(address);
    }

    @Override
    public void deleteAddress(AddressInfo address) throws Exception {
        mirrors.deleteAddress(address);
    }

    @Override
    public void createQueue(QueueConfiguration queue) throws Exception {
        mirrors.createQueue(queue);
    }

    @Override
    public void deleteQueue(SimpleString address, SimpleString name, QueueConfiguration queue) throws Exception {
        mirrors.deleteQueue(address, name, queue);
    }

    @Override
    public String getRemoteMirrorId() {
        return mirrors.getRemoteMirrorId();
    }

    /** A transaction that moves messages into or out of buckets. Only the messages that it kills are removed for good. */
    static final class Move extends TransactionImpl {

        private boolean isMirroring;

        Move(StorageManager storage) {
            super(storage);
        }

        /** Adds work that stores new messages, which the mirrors must get. */
        void mirroring(DelayedMessageMover.TransactionalWork work) throws Exception {
            isMirroring = true;
            try {
                work.in(this);
            } finally {
                isMirroring = false;
            }
        }
    }

    /** Presents a message to Artemis' mirror under its mirror id. Artemis never stores it, because it appears paged. */
    private static final class StandIn extends CoreMessage {

        private final Message original;

        StandIn(Message original, MirrorIds ids) {
            this.original = original;
            setMessageID(ids.getID(original));
            setPaged();
            var broker = ids.getServerID(original);
            if (broker != null) {
                setBrokerProperty(AMQPMirrorControllerSource.INTERNAL_BROKER_ID_EXTRA_PROPERTY, broker);
            }
        }

        @Override
        public SimpleString getAddressSimpleString() {
            return original.getAddressSimpleString();
        }

        @Override
        public Message copy(long id) {
            try {
                var copy = MessageCopier.copy(original, id);
                DelayTicket.detachFrom(copy);
                MirrorIds.remove(copy);
                return copy;
            } catch (ActiveMQException e) {
                throw new IllegalStateException(
                        "failed to copy message " + original.getMessageID() + " for a mirror", e);
            }
        }
    }
}
