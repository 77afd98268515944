/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.Accounts;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.OutboxFlushResult;
import io.quorummq.core.queue.WaitingMessage;
import io.quorummq.core.tenant.TenantName;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;

/** Lists, discards and awaits the messages in the outboxes of one engine. */
public final class OutboxControl {
    private static final int LISTED_MESSAGES_MAX = 100;

    /** Each listed message is read completely. */
    private static final long LISTED_BYTES_MAX = 64 << 20;

    /** Leaves time for the response to reach the shard or the command that waits for it. */
    private static final Duration DISCARD_MAX = Duration.ofSeconds(10);

    private final ActiveMQServer server;
    private final OutboxRegistry outboxes;
    private final InstantSource clock;

    OutboxControl(ActiveMQServer server, OutboxRegistry outboxes, InstantSource clock) {
        this.server = server;
        this.outboxes = outboxes;
        this.clock = clock;
    }

    /** Returns the number of messages that wait for an address. */
    public long count(String address) {
        return outboxes.find(address)
                .map(outbox -> outbox.queue().getMessageCount())
                .orElse(0L);
    }

    /** Returns the first messages that wait for an address. This reads from the disk. */
    public List<WaitingMessage> list(String address) {
        var first = outboxes.find(address)
                .map(outbox -> outbox.forwarder().firstMessages(LISTED_MESSAGES_MAX))
                .orElse(List.of());
        var listed = new ArrayList<WaitingMessage>();
        var bytes = 0L;
        for (var message : first) {
            if (bytes > LISTED_BYTES_MAX) {
                break;
            }
            bytes += message.getWholeMessageSize();
            listed.add(new WaitingMessage(
                    message.getMessageID(),
                    message.getWholeMessageSize(),
                    Duration.ofMillis(Math.max(0, clock.millis() - message.getTimestamp())),
                    Envelope.storedIn(message)
                            .map(envelope -> Accounts.idOf(envelope.mark().user()))
                            .orElse("")));
        }
        return listed;
    }

    /** Discards up to the given number of the first messages that wait for an address. */
    public CompletableFuture<OutboxFlushResult> discard(String address, long messagesMax) {
        return flush(address, message -> true, messagesMax, DISCARD_MAX);
    }

    /** Returns whether a queue of this shard gets every message for its address that is not marked for a topic. */
    public boolean isOnlyReceiver(QueueName queue) {
        var address = QueueAddress.of(queue);
        var known = server.getAddressInfo(address);
        try {
            var bindings = server.getPostOffice().lookupBindingsForAddress(address);
            return known != null
                    && !known.getRoutingTypes().contains(RoutingType.MULTICAST)
                    && bindings != null
                    && bindings.getBindings().stream()
                            .allMatch(binding -> binding.getUniqueName().equals(address)
                                    || (binding.getBindable() instanceof Queue subscriber
                                            && subscriber.getRoutingType() == RoutingType.MULTICAST));
        } catch (Exception e) {
            throw new IllegalStateException("failed to look up the bindings of address " + address, e);
        }
    }

    /** Discards the messages that wait for a queue which is the only receiver of its address. */
    public CompletableFuture<OutboxFlushResult> discardFor(QueueName queue) {
        return flush(
                queue.address(),
                message -> Envelope.storedIn(message)
                        .filter(Envelope::isForOnlyQueue)
                        .isPresent(),
                Long.MAX_VALUE,
                DISCARD_MAX);
    }

    /**
     * Blocks until the tenant's outboxes have forwarded their present messages, or the time is up, and returns the
     * addresses for which some are left.
     */
    public Set<String> drain(TenantName tenant, Duration limit) {
        var flushes = new HashMap<String, CompletableFuture<OutboxFlushResult>>();
        for (var outbox : outboxes.all()) {
            var address = outbox.name().address();
            if (outbox.name().tenant().equals(tenant)) {
                flushes.put(address, flush(address, message -> false, Long.MAX_VALUE, limit));
            }
        }
        flushes.values().removeIf(flush -> flush.join().isComplete());
        return Set.copyOf(flushes.keySet());
    }

    /** Completes when the messages that now wait for an address have been forwarded, or the time is up. */
    public CompletableFuture<Void> forwarded(String address, Duration limit) {
        return isForwardedWithin(address, limit).thenApply(result -> null);
    }

    /** Works like {@link #forwarded(String, Duration)}, and completes with false if the time is up. */
    public CompletableFuture<Boolean> isForwardedWithin(String address, Duration limit) {
        return flush(address, message -> false, Long.MAX_VALUE, limit).thenApply(OutboxFlushResult::isComplete);
    }

    /** Works like {@link #forwarded(String, Duration)} for all addresses of a tenant. */
    public CompletableFuture<Void> forwarded(TenantName tenant, Duration limit) {
        return CompletableFuture.allOf(outboxes.all().stream()
                .filter(outbox -> outbox.name().tenant().equals(tenant))
                .map(outbox -> forwarded(outbox.name().address(), limit))
                .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<OutboxFlushResult> flush(
            String address, Predicate<Message> isUnwanted, long discardsMax, Duration limit) {
        return outboxes.find(address)
                .map(outbox -> {
                    var flush = new OutboxFlush(server.getStorageManager().generateID(), isUnwanted, discardsMax);
                    outbox.forwarder().begin(flush);
                    return flush.resultWithin(limit);
                })
                .orElseGet(() -> CompletableFuture.completedFuture(OutboxFlushResult.EMPTY));
    }
}
