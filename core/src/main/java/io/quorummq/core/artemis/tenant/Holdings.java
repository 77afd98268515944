/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.artemis.part.InternalQueues;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;

/** The addresses of one tenant, and what is bound to them. */
record Holdings(DeadLetterQueues deadLetters, List<AddressInfo> addresses, List<Binding> bindings) {
    /** Looks at the broker once, however many tenants are then asked for. */
    static Function<TenantName, Holdings> in(ActiveMQServer server, Function<String, TenantName> owners) {
        var addresses = server.getPostOffice().getAddresses().stream()
                .map(server::getAddressInfo)
                .filter(Objects::nonNull)
                .collect(Collectors.groupingBy(
                        address -> owners.apply(address.getName().toString())));
        var bindings = server.getPostOffice()
                .getAllBindings()
                .collect(Collectors.groupingBy(
                        binding -> owners.apply(binding.getAddress().toString())));
        return tenant -> new Holdings(
                new DeadLetterQueues(server, tenant),
                addresses.getOrDefault(tenant, List.of()),
                bindings.getOrDefault(tenant, List.of()));
    }

    long queues() {
        return bindings.stream()
                .filter(Holdings::isQueue)
                .map(Binding::getUniqueName)
                .filter(name ->
                        !deadLetters.include(name) && InternalQueues.of(name).isEmpty())
                .count();
    }

    long topics() {
        var notifications = deadLetters.server().getConfiguration().getManagementNotificationAddress();
        return addresses.stream()
                .filter(address -> address.getRoutingTypes().contains(RoutingType.MULTICAST)
                        && !address.isInternal()
                        && !address.getName().equals(notifications))
                .count();
    }

    long subscriptions() {
        return bindings.stream().filter(binding -> !isQueue(binding)).count();
    }

    long messages() {
        return bindings.stream()
                .filter(binding -> !InternalQueues.DELAY.include(binding.getUniqueName()))
                .mapToLong(binding -> binding.getBindable() instanceof Queue queue ? queue.getMessageCount() : 0)
                .sum();
    }

    private static boolean isQueue(Binding binding) {
        return binding.getBindable() instanceof Queue queue && queue.getRoutingType() == RoutingType.ANYCAST;
    }
}
