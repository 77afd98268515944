/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.split;

import io.quorummq.core.artemis.extension.DeferredQueues;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.security.DelegatedLogin;
import io.quorummq.core.artemis.tenant.ConsumerTracker;
import io.quorummq.core.artemis.tenant.MatchedNames;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.tenant.ConsumerLogins.Group;
import io.quorummq.core.tenant.TenantName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Measures message rates from the counters that the queues keep anyway. To learn which logins cause them, it looks at the consumers
 * and at a small share of the sends.
 */
public final class LoadSampler implements EnginePart, SendStep, ActiveMQServerConsumerPlugin {
    /** Fibonacci hashing picks the sends to look at. Every 16th would miss queues that a producer serves in turn. */
    private static final int FIBONACCI = 0x9E3779B9;

    private static final int SAMPLED_BITS = 4;
    private static final int USES_MAX = 100_000;

    /** Connections with fewer messages per second in total add no load worth avoiding when they reach another shard. */
    private static final double CONNECTED_RATE_MIN = 100;

    private final ActiveMQServer server;
    private final TenantResolver tenants;
    private final Credentials credentials;
    private final DeferredQueues deferred;
    private final LongSupplier nanoTicker;
    private final AtomicInteger sends = new AtomicInteger();
    private Map<SimpleString, Long> counts = Map.of();
    private Map<SimpleString, Double> rates = Map.of();
    private long sampledAt;

    /** The uses since the last sample, or null before the first. */
    private volatile @Nullable Set<Use> uses;

    private Set<Use> sampledUses = Set.of();

    /** A login of this shard that has sent to an address or consumed it. */
    private record Use(String login, SimpleString address) {}

    public LoadSampler(
            ActiveMQServer server,
            TenantResolver tenants,
            Credentials credentials,
            DeferredQueues deferred,
            LongSupplier nanoTicker) {
        this.credentials = credentials;
        this.deferred = deferred;
        this.server = server;
        this.tenants = tenants;
        this.nanoTicker = nanoTicker;
    }

    /**
     * Returns the messages per second that were enqueued or acknowledged since the previous call. A queue counts from
     * the second call that finds it, because its counters include the messages that it has loaded.
     */
    public synchronized double sampleRate() {
        var now = nanoTicker.getAsLong();
        var seconds = Math.max(1, now - sampledAt) / 1e9;
        var newCounts = deferred.loadedBindings(server.getPostOffice())
                .collect(Collectors.groupingBy(Binding::getAddress, Collectors.summingLong(LoadSampler::countOf)));
        var newRates = new HashMap<SimpleString, Double>();
        newCounts.forEach((address, count) -> {
            var added = count - counts.getOrDefault(address, count);
            if (added > 0) {
                newRates.put(address, added / seconds);
            }
        });
        server.getSessions()
                .forEach(session ->
                        session.getServerConsumers().forEach(consumer -> note(session, consumer.getQueueAddress())));
        sampledUses = Objects.requireNonNullElse(uses, Set.of());
        uses = ConcurrentHashMap.newKeySet();
        counts = newCounts;
        rates = newRates;
        sampledAt = now;
        return rates.values().stream().mapToDouble(Double::doubleValue).sum();
    }

    @Override
    public void beforeSend(ServerSession session, @Nullable Transaction tx, Message message, SimpleString address) {
        if (Integer.numberOfLeadingZeros(sends.incrementAndGet() * FIBONACCI) >= SAMPLED_BITS) {
            note(session, CompositeAddress.extractAddressName(address));
        }
    }

    @Override
    public void beforeCloseConsumer(ServerConsumer consumer, boolean failed) {
        var session = server.getSessionByID(consumer.getSessionID());
        if (session != null) {
            note(session, consumer.getQueueAddress());
        }
    }

    /** The client of another shard reaches a name in the same way wherever that is. */
    private void note(ServerSession session, SimpleString address) {
        var current = uses;
        if (current != null
                && current.size() < USES_MAX
                && session.getUsername() != null
                && !(session.getRemotingConnection() instanceof DelegatedLogin)) {
            current.add(new Use(session.getUsername(), address));
        }
    }

    /**
     * Returns the logins whose connections have used busy names of the tenant in the last sample. Their messages would pass
     * through two shards if a split separated them from these names.
     */
    public synchronized List<Group> busyLogins(TenantName tenant) {
        var busy = sampledUses.stream()
                .filter(use -> rates.containsKey(use.address())
                        && isMovable(use.address().toString())
                        && tenants.of(use.address().toString()).equals(tenant))
                .toList();
        var rate = busy.stream()
                .map(Use::address)
                .distinct()
                .mapToDouble(address -> rates.getOrDefault(address, 0.0))
                .sum();
        if (rate < CONNECTED_RATE_MIN) {
            return List.of();
        }
        return busy.stream()
                .collect(Collectors.groupingBy(Use::login, TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .map(login -> groupOf(tenant, login.getKey(), login.getValue()))
                .toList();
    }

    private Group groupOf(TenantName tenant, String login, List<Use> used) {
        var wildcards = server.getConfiguration().getWildcardConfiguration();
        var matched = used.stream()
                .map(use -> MatchedNames.of(tenant, use.address().toString(), wildcards))
                .toList();
        return new Group(
                login,
                credentials.find(login).flatMap(known -> ConsumerTracker.nearOf(known, tenant)),
                matched.stream().flatMap(names -> names.name().stream()).collect(Collectors.toSet()),
                matched.stream().flatMap(names -> names.prefix().stream()).collect(Collectors.toSet()),
                false);
    }

    /** Returns the size of the stored messages. The subscriptions of a topic share theirs. */
    public long bytes() {
        return sizes().values().stream().mapToLong(Long::longValue).sum();
    }

    private Map<SimpleString, Long> sizes() {
        return deferred.loadedBindings(server.getPostOffice())
                .collect(Collectors.toMap(
                        Binding::getAddress,
                        binding -> binding.getBindable() instanceof Queue queue ? queue.getPersistentSize() : 0L,
                        Math::max));
    }

    private static long countOf(Binding binding) {
        return binding.getBindable() instanceof Queue queue
                ? queue.getMessagesAdded() + queue.getMessagesAcknowledged()
                : 0;
    }

    /** Returns the addresses that a split can move, with their rates in the last sample. */
    public synchronized List<NameLoad> names() {
        var bindings = server.getPostOffice()
                .getAllBindings()
                .collect(Collectors.groupingBy(Binding::getAddress, Collectors.counting()));
        var sizes = sizes();
        return server.getPostOffice().getAddresses().stream()
                .filter(address -> isMovable(address.toString()))
                .map(address -> {
                    var tenant = tenants.of(address.toString());
                    var name = TenantResolver.relativeName(tenant, address.toString());
                    return new NameLoad(
                            tenant,
                            name,
                            bindings.getOrDefault(address, 1L),
                            rates.getOrDefault(address, 0.0),
                            sizes.getOrDefault(address, 0L));
                })
                .toList();
    }

    private boolean isMovable(String address) {
        return !TenantResolver.isGeneratedName(address)
                && !TenantResolver.isBrokerAddress(address, server.getConfiguration())
                && !tenants.isForeign(address);
    }
}
