/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.artemis.extension.InternalQueues;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;

/** The addresses of one tenant and their bindings, kept up to date by {@link TenantResourceTracker}. */
final class TenantResources {
    private final TenantDeadLetterQueues deadLetters;
    private final Set<SimpleString> addresses = ConcurrentHashMap.newKeySet();
    private final Set<SimpleString> topics = ConcurrentHashMap.newKeySet();
    private final Map<SimpleString, Binding> bindings = new ConcurrentHashMap<>();
    private final Set<SimpleString> queues = ConcurrentHashMap.newKeySet();
    private final Set<SimpleString> subscriptions = ConcurrentHashMap.newKeySet();

    TenantResources(TenantDeadLetterQueues deadLetters) {
        this.deadLetters = deadLetters;
    }

    /** Records a new address, or one whose routing types have changed. */
    void put(AddressInfo address) {
        var name = address.getName();
        var notifications = deadLetters.server().getConfiguration().getManagementNotificationAddress();
        addresses.add(name);
        if (address.getRoutingTypes().contains(RoutingType.MULTICAST)
                && !address.isInternal()
                && !name.equals(notifications)) {
            topics.add(name);
        } else {
            topics.remove(name);
        }
    }

    void removeAddress(SimpleString name) {
        addresses.remove(name);
        topics.remove(name);
    }

    synchronized void add(Binding binding) {
        var name = binding.getUniqueName();
        bindings.put(name, binding);
        if (!isQueue(binding)) {
            subscriptions.add(name);
        } else if (!deadLetters.contains(name) && InternalQueues.of(name).isEmpty()) {
            queues.add(name);
        }
    }

    /** Reclassifies a binding, because a queue may have become a subscription or vice versa. */
    synchronized void update(SimpleString name) {
        var binding = bindings.get(name);
        if (binding != null) {
            (isQueue(binding) ? subscriptions : queues).remove(name);
            add(binding);
        }
    }

    synchronized void remove(Binding binding) {
        var name = binding.getUniqueName();
        bindings.remove(name);
        queues.remove(name);
        subscriptions.remove(name);
    }

    TenantDeadLetterQueues deadLetters() {
        return deadLetters;
    }

    List<SimpleString> addresses() {
        return List.copyOf(addresses);
    }

    long queues() {
        return queues.size();
    }

    long topics() {
        return topics.size();
    }

    /** Counts the topics that match a condition or have a subscription of their own. */
    long topicsSubscribedOr(Predicate<String> condition) {
        var subscribed = bindings.values().stream()
                .filter(binding -> binding.getBindable() instanceof Queue)
                .map(Binding::getAddress)
                .collect(Collectors.toSet());
        return topics.stream()
                .filter(topic -> subscribed.contains(topic) || condition.test(topic.toString()))
                .count();
    }

    long subscriptions() {
        return subscriptions.size();
    }

    /** Returns the total number of messages, querying every queue. */
    long messages() {
        return bindings.values().stream()
                .filter(binding -> !InternalQueues.DELAY.include(binding.getUniqueName()))
                .mapToLong(binding -> binding.getBindable() instanceof Queue queue ? queue.getMessageCount() : 0)
                .sum();
    }

    private static boolean isQueue(Binding binding) {
        return binding.getBindable() instanceof Queue queue && queue.getRoutingType() == RoutingType.ANYCAST;
    }
}
