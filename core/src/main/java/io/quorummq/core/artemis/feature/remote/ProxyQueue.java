/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.limit.Backlog;
import io.quorummq.core.artemis.limit.ResourceLimitEngine;
import io.quorummq.core.artemis.limit.StalledConnections;
import io.quorummq.core.artemis.message.DuplicateRejections;
import io.quorummq.core.artemis.message.convert.DeliveryAttemptTracker;
import io.quorummq.core.artemis.message.convert.HeldAcknowledgement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.api.core.Pair;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Consumer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.apache.activemq.artemis.core.settings.HierarchicalRepository;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.core.settings.impl.HierarchicalObjectRepository;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Stands for a queue of another shard. It belongs to one consumer and is not in the post office. All protocols settle
 * messages through their queue, which passes the outcome on and never stores, dead-letters or expires anything itself.
 * It replaces the methods of Artemis' queue that would do so.
 */
final class ProxyQueue extends QueueImpl implements StalledConnections.RemoteBacklog {
    private final RemoteContext context;
    private final Decisions decisions;
    private final ProxyFeed feed;

    ProxyQueue(RemoteClient client, ConsumerRequest request) {
        this(client, request, client.context().server());
    }

    private ProxyQueue(RemoteClient client, ConsumerRequest request, ActiveMQServer server) {
        super(
                QueueConfiguration.of(request.queue())
                        .setId(server.getStorageManager().generateID())
                        .setRoutingType(RoutingType.ANYCAST),
                null,
                null,
                null,
                server.getScheduledPool(),
                null,
                server.getStorageManager(),
                settings(),
                server.getExecutorFactory().getExecutor(),
                server,
                null);
        this.context = client.context();
        this.decisions = client.shared().decisions();
        this.feed = new ProxyFeed(client, request, this);
    }

    /** The superclass would allocate a buffer of 32 KB that is never used, and warn that these addresses are not configured. */
    private static HierarchicalRepository<AddressSettings> settings() {
        var settings = new HierarchicalObjectRepository<AddressSettings>();
        settings.setDefault(new AddressSettings()
                .setInitialQueueBufferSize(2)
                .setDeadLetterAddress(SimpleString.of(""))
                .setExpiryAddress(SimpleString.of("")));
        return settings;
    }

    ProxyFeed feed() {
        return feed;
    }

    /** Takes on the properties of the real queue that protocols ask for. */
    void copySettingsOf(QueueConfiguration real) {
        queueConfiguration
                .setAddress(real.getAddress())
                .setRoutingType(real.getRoutingType())
                .setDurable(real.isDurable())
                .setTemporary(real.isTemporary());
    }

    @Override
    public CompletableFuture<Backlog> measureBacklog() {
        return CompletableFuture.completedFuture(feed).thenComposeAsync(ProxyFeed::measureBacklog, feed::execute);
    }

    @Override
    public void addConsumer(Consumer consumer) {}

    @Override
    public void removeConsumer(Consumer consumer) {}

    @Override
    public void recheckRefCount(OperationContext operations) {}

    @Override
    public void deliverAsync() {
        feed.prompt();
    }

    @Override
    public void incDelivering(MessageReference ref) {}

    @Override
    public void decDelivering(MessageReference ref) {}

    /** Adds the message to the transaction. Its owner learns of that when the transaction is prepared or committed. */
    @Override
    public void acknowledge(
            @Nullable Transaction tx,
            MessageReference ref,
            AckReason reason,
            @Nullable ServerConsumer consumer,
            boolean delivering)
            throws Exception {
        if (!feed.attachments().isNonDestructive() && HeldAcknowledgement.hold(tx, ref, reason, consumer)) {
            return;
        }
        var proxy = (ProxyReference) ref;
        if (tx == null) {
            // The message is acknowledged before its delivery or after its stream, so no client waits for the outcome.
            var _ = proxy.source().owner().call(call -> new Frame.Acknowledge(call, 0, true, List.of(proxy.id())));
            feed.onAcknowledged(proxy);
            return;
        }
        // This only lists the message in the transaction, which will call postAcknowledge or checkRedelivery.
        cancel(tx, ref);
        RemoteAcks.of(tx, context, decisions).add(proxy);
        context.engine().part(ResourceLimitEngine.class).transactions().messageAcknowledged(tx, ref, reason, consumer);
    }

    @Override
    public void postAcknowledge(MessageReference ref, AckReason reason, boolean delivering) {
        feed.onAcknowledged((ProxyReference) ref);
    }

    /** Leaves the decision to the owner. A rollback passes its messages to {@link #addSorted(List, boolean)} next. */
    @Override
    public Pair<Boolean, Boolean> checkRedelivery(MessageReference ref, long timeBase, boolean ignoresDelay) {
        ((ProxyReference) ref).withOutcome(ignoresDelay ? Frame.Outcome.RETURN : redeliveryOf(ref));
        return new Pair<>(true, false);
    }

    private Frame.Outcome redeliveryOf(MessageReference ref) {
        return DeliveryAttemptTracker.isUnreported(ref) ? Frame.Outcome.REDELIVER_UNREPORTED : Frame.Outcome.REDELIVER;
    }

    @Override
    public void addSorted(List<MessageReference> refs, boolean scheduling) {
        feed.release(refs.stream().map(ProxyReference.class::cast).toList());
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public void cancel(MessageReference ref, long timeBase) {
        release(ref, Frame.Outcome.REDELIVER);
    }

    @Override
    public void expire(MessageReference ref, @Nullable ServerConsumer consumer, boolean delivering) {
        release(ref, Frame.Outcome.EXPIRED);
    }

    @Override
    public boolean sendToDeadLetterAddress(@Nullable Transaction tx, MessageReference ref) {
        if (HeldAcknowledgement.takeUnread(ref) && context.engine().level().allows(FeatureLevel.UNREAD_BODIES)) {
            release(ref, Frame.Outcome.UNREAD);
            return true;
        }
        var isDuplicate = DuplicateRejections.takeRejection(ref);
        if (isDuplicate) {
            ref.decrementDeliveryCount(); // The application has not seen this delivery.
        }
        release(ref, isDuplicate ? Frame.Outcome.DUPLICATE : Frame.Outcome.REJECTED);
        return !isDuplicate;
    }

    private void release(MessageReference ref, Frame.Outcome outcome) {
        feed.release(List.of(((ProxyReference) ref).withOutcome(outcome)));
    }
}
