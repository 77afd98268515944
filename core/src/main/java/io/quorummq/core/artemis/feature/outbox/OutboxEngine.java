/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.catalog.ForeignNameForms;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.queue.send.SendRejectedException;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.storage.commit.DuplicateSendHandler;
import io.quorummq.core.artemis.tenant.TenantEngine;
import io.quorummq.core.queue.OutboxStatus;
import io.quorummq.core.tenant.MisroutedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.server.ActivateCallback;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBasePlugin;
import org.jspecify.annotations.Nullable;

/** The part of the engine that forwards messages to the other shards of spread tenants, and receives theirs. */
public final class OutboxEngine implements SendStep.Provider {
    private static final Duration SWEEP_PERIOD = Duration.ofSeconds(1);
    private static final long OUTBOXES_MIN = 16;

    /** A batch travels in one request between nodes, and both nodes hold several copies of it in memory. */
    private static final long MESSAGE_BYTES_MAX = 64 << 20;

    private static final int HEAP_DIVISOR = 32;

    private final ActiveMQServer server;
    private final EngineContext context;
    private final ForwardingPause pause;
    private final ForwardingChannel channel;
    private final OutboxRegistry outboxes;
    private final BatchReceiver receiver;
    private final RemoteRouting routing;
    private final TargetDescriber targets;
    private final DuplicateSendHandler repeatedSends;
    private final long messageBytesMax;
    private final AtomicBoolean isSweeping = new AtomicBoolean();
    private volatile @Nullable Executor receiving;
    private @Nullable ScheduledFuture<?> sweeps;
    private boolean isClosedLate;

    /**
     * Creates the engine part.
     *
     * @param queuesMax the limit on queues, from which the limit on outboxes is derived
     */
    public OutboxEngine(
            ActiveMQServer server,
            EngineContext context,
            TenantEngine tenants,
            CredentialSecurityManager security,
            SendPolicy policy,
            DuplicateSendHandler repeatedSends,
            long queuesMax) {
        this.server = server;
        this.context = context;
        this.repeatedSends = repeatedSends;
        var owners = tenants.owners();
        this.pause = new ForwardingPause(() -> server.getStorageManager().generateID(), System::nanoTime);
        this.channel = new ForwardingChannel(owners, pause, context.clock());
        this.outboxes = new OutboxRegistry(server, owners, channel, Math.max(OUTBOXES_MIN, queuesMax / 2));
        var destinations =
                new DestinationResolver(server, tenants, security, new ForeignNameForms(server, context.level()));
        this.targets = new TargetDescriber(server, context, destinations);
        this.receiver = new BatchReceiver(
                server, tenants, new BatchDelivery.Factory(server, context, policy, repeatedSends, destinations));
        this.messageBytesMax = Math.min(MESSAGE_BYTES_MAX, context.budget().nodeHeapBytes() / HEAP_DIVISOR);
        this.routing = new RemoteRouting(server, tenants, outboxes, messageBytesMax, context.clock(), context.level());
        tenants.admissions().watchOutboxes(outboxes::isInUseBy);
        owners.beforeRanges(routing::install);
    }

    @Override
    public List<ActiveMQServerBasePlugin> plugins() {
        return List.of(outboxes);
    }

    @Override
    public SendStep sendStep() {
        return routing;
    }

    @Override
    public Map<Byte, Consumer<RecordInfo>> recordReaders() {
        return Map.of(PositionJournal.SENT, outboxes::readPosition, PositionJournal.RECEIVED, receiver::readPosition);
    }

    @Override
    public void load() {
        outboxes.load(context.queues().loaded());
    }

    @Override
    public synchronized void start() {
        try {
            outboxes.start();
        } catch (Exception e) {
            throw new IllegalStateException("failed to open the outboxes; the broker cannot start on this node", e);
        }
        receiving = server.getExecutorFactory().getExecutor();
        var sweeper = server.getExecutorFactory().getExecutor();
        sweeps = server.getScheduledPool()
                .scheduleWithFixedDelay(
                        () -> sweepOn(sweeper),
                        SWEEP_PERIOD.toMillis(),
                        SWEEP_PERIOD.toMillis(),
                        TimeUnit.MILLISECONDS);
    }

    private void sweepOn(Executor sweeper) {
        if (!outboxes.all().isEmpty() && isSweeping.compareAndSet(false, true)) {
            sweeper.execute(() -> {
                try {
                    outboxes.sweep();
                } finally {
                    isSweeping.set(false);
                }
            });
        }
    }

    /** Sets the way to the other shards. Until then, messages wait in their outboxes. */
    public void connect(ShardTransport transport) {
        channel.connect(transport);
    }

    /**
     * Stores a batch that another shard's {@link ShardTransport} has sent, and completes with the response. The work is
     * done on a thread of this engine, so the caller may be a thread of another engine. The future fails with
     * {@link MisroutedException} if this shard does not own the address, and may never complete if the engine stops.
     */
    public CompletableFuture<byte[]> receive(byte[] batch) {
        var executor = receiving;
        if (executor == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("the shard's broker is not running"));
        }
        return CompletableFuture.completedFuture(batch)
                .thenComposeAsync(this::store, executor)
                .thenApply(BatchReceipt::bytes);
    }

    private CompletableFuture<BatchReceipt> store(byte[] batch) {
        if (receiving == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("the shard's broker is stopping"));
        }
        try {
            return receiver.receive(ForwardBatch.parse(batch));
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Describes a name of this shard for the producers of another one. */
    public SendTarget describe(SendTarget.Key key) throws Exception {
        return targets.describe(key);
    }

    public void onDuplicateId(DuplicateIdListener listener) {
        routing.onDuplicateId(listener);
    }

    /** Returns whether a message with the duplicate ID is durable at an address of this shard. */
    public boolean hasStored(SimpleString address, byte[] id) {
        // An ID is in the cache before its message is durable, and leaves the cache again if the write fails.
        return server.getAddressInfo(address) != null
                && repeatedSends.ids(address).contains(id)
                && !repeatedSends.isPending(address, id)
                && repeatedSends.ids(address).contains(id);
    }

    /** Returns the size of the largest message that may pass between shards. */
    public long messageBytesMax() {
        return messageBytesMax;
    }

    /** Rejects a producer's message that is too large to pass to another shard. */
    public void checkSize(SimpleString address, Message message) throws SendRejectedException {
        routing.checkSize(address.toString(), message, false);
    }

    public OutboxControl control() {
        return new OutboxControl(server, outboxes, context.clock());
    }

    public ForwardingPause pause() {
        return pause;
    }

    /** Returns the outboxes in which messages are waiting. */
    public List<OutboxStatus> waiting() {
        var now = context.clock().instant();
        return outboxes.all().stream()
                .map(outbox -> outbox.forwarder().status(now))
                .filter(status -> status.messages() > 0)
                .toList();
    }

    /**
     * Lets the outboxes outlive {@link #close} until the action has run. Artemis runs it when it has closed all
     * sessions, before it stops its storage.
     */
    public synchronized void keepForwardingUntil(Runnable action) {
        isClosedLate = true;
        server.registerActivateCallback(new ActivateCallback() {
            @Override
            public void deActivate() {
                try {
                    action.run();
                } finally {
                    channel.close();
                }
            }
        });
    }

    @Override
    public synchronized void close() {
        receiving = null;
        if (!isClosedLate) {
            channel.close();
        }
        if (sweeps != null) {
            sweeps.cancel(false);
        }
    }
}
