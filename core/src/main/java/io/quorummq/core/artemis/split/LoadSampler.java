/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.split;

import io.quorummq.core.artemis.extension.DeferredQueues;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.tenant.TenantResolver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;

/** Measures message rates from the counters that the queues keep anyway, so that it costs nothing per message. */
public final class LoadSampler implements EnginePart {
    private final ActiveMQServer server;
    private final TenantResolver tenants;
    private final DeferredQueues deferred;
    private final LongSupplier nanoTicker;
    private Map<SimpleString, Long> counts = Map.of();
    private Map<SimpleString, Double> rates = Map.of();
    private long sampledAt;

    public LoadSampler(
            ActiveMQServer server, TenantResolver tenants, DeferredQueues deferred, LongSupplier nanoTicker) {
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
        var newCounts = deferred.ignoreInLists(server.getPostOffice()::getAllBindings)
                .collect(Collectors.groupingBy(Binding::getAddress, Collectors.summingLong(LoadSampler::countOf)));
        var newRates = new HashMap<SimpleString, Double>();
        newCounts.forEach((address, count) -> {
            var added = count - counts.getOrDefault(address, count);
            if (added > 0) {
                newRates.put(address, added / seconds);
            }
        });
        counts = newCounts;
        rates = newRates;
        sampledAt = now;
        return rates.values().stream().mapToDouble(Double::doubleValue).sum();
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
        return server.getPostOffice().getAddresses().stream()
                .filter(address -> isMovable(address.toString()))
                .map(address -> {
                    var tenant = tenants.of(address.toString());
                    var name = TenantResolver.relativeName(tenant, address.toString());
                    return new NameLoad(
                            tenant, name, bindings.getOrDefault(address, 1L), rates.getOrDefault(address, 0.0));
                })
                .toList();
    }

    private boolean isMovable(String address) {
        return !TenantResolver.isGeneratedName(address)
                && !TenantResolver.isBrokerAddress(address, server.getConfiguration())
                && !tenants.isForeign(address);
    }
}
