/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.reload;

import io.quorummq.core.artemis.tenant.TenantResolver;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.CoreAddressConfiguration;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.impl.QueueConfigurationUtils;
import org.apache.activemq.artemis.core.settings.HierarchicalRepository;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.core.settings.impl.DeletionPolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the engine's addresses and queues in line with one configuration. The rules are those that Artemis applies at
 * startup, so that a failover changes nothing further.
 */
final class DeclaredQueues {
    private static final Logger LOG = LoggerFactory.getLogger(DeclaredQueues.class);

    private final ActiveMQServer server;
    private final List<CoreAddressConfiguration> addresses;
    private final HierarchicalRepository<AddressSettings> settings;
    private final Map<SimpleString, QueueConfiguration> queues;
    private final Set<SimpleString> queuesInAddresses;
    private final List<SimpleString> addressesToDelete = new ArrayList<>();
    private final Map<SimpleString, Queue> queuesToDelete = new LinkedHashMap<>();

    /**
     * Compares the configuration with the engine's current queues.
     *
     * @param settings the address settings that apply with this configuration
     */
    DeclaredQueues(ActiveMQServer server, Configuration next, HierarchicalRepository<AddressSettings> settings)
            throws Exception {
        this.server = server;
        this.addresses = next.getAddressConfigurations();
        this.settings = settings;
        this.queues = queuesIn(next);
        this.queuesInAddresses = addresses.stream()
                .flatMap(address -> address.getQueueConfigs().stream())
                .map(QueueConfiguration::getName)
                .collect(Collectors.toSet());
        for (var queue : queues.values()) {
            QueueConfigurationUtils.applyDynamicDefaults(
                    queue, settings.getMatch(queue.getAddress().toString()));
        }
        var names = addresses.stream().map(CoreAddressConfiguration::getName).collect(Collectors.toSet());
        for (var address : server.getPostOffice().getAddresses()) {
            selectForDeletion(address, names);
        }
    }

    private static Map<SimpleString, QueueConfiguration> queuesIn(Configuration configuration) {
        var queues = new LinkedHashMap<SimpleString, QueueConfiguration>();
        for (var address : configuration.getAddressConfigurations()) {
            for (var queue : address.getQueueConfigs()) {
                var copy = QueueConfiguration.of(queue);
                queues.putIfAbsent(queue.getName(), queue.isAddressNull() ? copy.setAddress(address.getName()) : copy);
            }
        }
        configuration.getQueueConfigs().forEach(queue -> queues.putIfAbsent(queue.getName(), queue));
        return queues;
    }

    private void selectForDeletion(SimpleString address, Set<String> declaredAddresses) throws Exception {
        var info = server.getAddressInfo(address);
        if (info == null
                || info.isTemporary()
                || TenantResolver.isBrokerAddress(address.toString(), server.getConfiguration())) {
            return;
        }
        var policy = settings.getMatch(address.toString());
        var isWhole = policy.getConfigDeleteAddresses() == DeletionPolicy.FORCE
                && !info.isAutoCreated()
                && !declaredAddresses.contains(address.toString());
        if (isWhole) {
            addressesToDelete.add(address);
        } else if (policy.getConfigDeleteQueues() != DeletionPolicy.FORCE) {
            return;
        }
        for (var queue : server.getPostOffice().listQueuesForAddress(address)) {
            if (queue.getAddress().equals(address)
                    && (isWhole || (queue.isConfigurationManaged() && !isDeclared(queue)))) {
                queuesToDelete.put(queue.getName(), queue);
            }
        }
    }

    private boolean isDeclared(Queue queue) {
        var declared = queues.get(queue.getName());
        return declared != null && declared.getAddress().equals(queue.getAddress());
    }

    /** Returns whether a queue with this name exists once the configuration is applied. */
    boolean willExist(SimpleString name) {
        return queues.containsKey(name) || (server.locateQueue(name) != null && !queuesToDelete.containsKey(name));
    }

    /** Returns the declarations that conflict with the current queues, and the deletions that are not allowed. */
    List<String> faults() {
        var faults = new ArrayList<String>();
        queues.forEach((name, declared) -> {
            var bound = server.getPostOffice().getBinding(name);
            if (bound != null
                    && bound.getBindable() instanceof Queue queue
                    && !isDeclared(queue)
                    && !queuesToDelete.containsKey(name)) {
                faults.add("queue " + name + " is declared on address " + declared.getAddress()
                        + ", but exists on address " + queue.getAddress() + "; delete it first, or use another name");
            }
        });
        for (var queue : queuesToDelete.values()) {
            var address = queue.getAddress();
            if (settings.values().stream().anyMatch(setting -> dependsOn(setting, address))
                    && queues.values().stream()
                            .noneMatch(declared -> declared.getAddress().equals(address))) {
                faults.add("queue " + queue.getName() + " would be deleted, but " + address
                        + " is a dead-letter-address or expiry-address; declare the queue, or change that setting");
            }
        }
        return faults;
    }

    private static boolean dependsOn(AddressSettings setting, SimpleString address) {
        return (address.equals(setting.getDeadLetterAddress()) && !setting.isAutoCreateDeadLetterResources())
                || (address.equals(setting.getExpiryAddress()) && !setting.isAutoCreateExpiryResources());
    }

    /** Returns the changes that delete messages. They include empty queues, which may get messages at any moment. */
    List<String> risks() {
        var risks = new ArrayList<String>();
        addressesToDelete.forEach(address -> risks.add(
                "address " + address + " is deleted with its subscriptions, because config-delete-addresses is FORCE"));
        queuesToDelete.forEach((name, queue) ->
                risks.add("queue " + name + " is deleted with all its messages (now " + queue.getMessageCount() + ")"));
        queues.forEach((name, declared) -> {
            if (isDeletedAtEveryStart(declared)) {
                risks.add("queue " + name + " is deleted with all its messages at every failover, because"
                        + " config-delete-queues is FORCE and ignores <queues>; declare it in <addresses> instead");
            }
            var queue = server.locateQueue(name);
            if (queue == null) {
                return;
            }
            if (Boolean.TRUE.equals(declared.isPurgeOnNoConsumers()) && !queue.isPurgeOnNoConsumers()) {
                risks.add("queue " + name + " loses all its messages (now " + queue.getMessageCount()
                        + ") when it has no consumer, because of purge-on-no-consumers");
            }
            var ring = declared.getRingSize();
            if (ring != null && ring >= 0 && (queue.getRingSize() < 0 || ring < queue.getRingSize())) {
                risks.add("queue " + name + " drops its oldest messages beyond a ring-size of " + ring + " (it has "
                        + queue.getMessageCount() + ")");
            }
        });
        return risks;
    }

    /** When it starts, Artemis creates the queues of the legacy {@code <queues>} and then treats them as undeclared. */
    private boolean isDeletedAtEveryStart(QueueConfiguration declared) {
        return settings.getMatch(declared.getAddress().toString()).getConfigDeleteQueues() == DeletionPolicy.FORCE
                && !queuesInAddresses.contains(declared.getName());
    }

    /** Returns a warning for each queue that remains although its declaration is removed. */
    List<String> keptSince(Configuration previous) {
        return queuesIn(previous).keySet().stream()
                .filter(name -> !queues.containsKey(name) && willExist(name))
                .map(name -> "queue " + name + " is no longer declared, but is kept with its messages; delete it with"
                        + " 'quorummq queue delete'")
                .toList();
    }

    /** Creates and updates the declared addresses and queues, except for a queue whose namesake is yet to be deleted. */
    void deploy(FailureCollector steps) {
        // A queue can change its routing type only while its address has both the old and the new one.
        addresses.forEach(address -> deploy(address, true, steps));
        queues.forEach((name, queue) -> {
            if (!queuesToDelete.containsKey(name)) {
                steps.attempt("create or update queue " + name, () -> deploy(QueueConfiguration.of(queue)));
            }
        });
        addresses.forEach(address -> deploy(address, false, steps));
    }

    private void deploy(CoreAddressConfiguration address, boolean keepsRoutingTypes, FailureCollector steps) {
        var name = SimpleString.of(address.getName());
        var types = EnumSet.copyOf(address.getRoutingTypes());
        var current = server.getAddressInfo(name);
        if (keepsRoutingTypes && current != null) {
            types.addAll(current.getRoutingTypes());
        }
        steps.attempt(
                "create or update address " + name, () -> server.addOrUpdateAddressInfo(new AddressInfo(name, types)));
    }

    private void deploy(QueueConfiguration declared) throws Exception {
        declared.setAutoCreateAddress(true).setConfigurationManaged(true);
        var existing = server.locateQueue(declared.getName());
        if (existing != null && isDeclared(existing)) {
            QueueConfigurationUtils.applyStaticDefaults(declared);
            server.updateQueue(declared, true);
        } else {
            server.createQueue(declared.setTemporary(false).setTransient(false).setAutoCreated(false), false);
        }
    }

    /** Deletes what the policies {@code config-delete-*} select, and creates the queues that waited for those names. */
    void deleteUndeclared(FailureCollector steps) {
        var isNameReused = queuesToDelete.keySet().stream().anyMatch(queues::containsKey);
        queuesToDelete.forEach((name, queue) -> steps.attempt("delete queue " + name, () -> {
            LOG.info(
                    "Deleting queue {} with {} messages, because the configuration does not declare it",
                    name,
                    queue.getMessageCount());
            server.destroyQueue(name, null, false, true, false);
        }));
        for (var address : addressesToDelete) {
            steps.attempt("delete address " + address, () -> server.removeAddressInfo(address, null, true));
        }
        queuesToDelete.clear();
        addressesToDelete.clear();
        if (isNameReused) {
            deploy(steps);
        }
    }
}
