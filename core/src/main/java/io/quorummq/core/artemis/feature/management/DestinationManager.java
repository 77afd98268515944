/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.Permission;
import io.quorummq.core.Precondition;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.message.selector.SelectorRewriter;
import io.quorummq.core.artemis.queue.catalog.DeletionRules;
import io.quorummq.core.management.QueueDefinition;
import io.quorummq.core.management.QueueDefinition.Kind;
import io.quorummq.core.message.NameRules;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.utils.CompositeAddress;

/** Creates and deletes queues and topics with arbitrary names. The methods block until the change is on disk. */
record DestinationManager(ActiveMQServer server, OperatorAccess operator) {

    static QueueDefinition definitionOf(Queue queue) {
        var lasting = queue.getRoutingType() == RoutingType.MULTICAST ? Kind.SUBSCRIPTION : Kind.QUEUE;
        var filter = queue.getFilter() == null
                ? null
                : SelectorRewriter.asSent(queue.getFilter().getFilterString());
        return new QueueDefinition(
                queue.getName().toString(),
                queue.getAddress().toString(),
                queue.isTemporary() ? Kind.TEMPORARY : lasting,
                Objects.toString(filter, ""),
                Objects.toString(queue.getLastValueKey(), ""),
                queue.isNonDestructive(),
                queue.isExclusive(),
                queue.getMaxConsumers());
    }

    boolean declare(QueueDefinition wanted) throws Exception {
        var name = checked("queueName", wanted.name());
        var address = checked("address", wanted.address());
        var routing = wanted.kind() == Kind.SUBSCRIPTION ? RoutingType.MULTICAST : RoutingType.ANYCAST;
        operator.require("address", wanted.address(), Permission.CREATE, address);
        var filter = MessageSelector.filterOf("filter", wanted.filter()).map(valid -> wanted.filter());
        var bound = server.getPostOffice().getBinding(name);
        if (bound != null) {
            if (bound.getBindable() instanceof Queue queue
                    && queue.getAddress().equals(address)
                    && queue.getRoutingType() == routing) {
                return false;
            }
            throw CmqError.QUEUE_EXISTS.because(
                    "queueName",
                    name,
                    "a different name, because this one is already in use at address " + bound.getAddress());
        }
        var queue = QueueAddress.queue(name)
                .setAddress(address)
                .setRoutingType(routing)
                .setFilterString(filter.orElse(null))
                .setNonDestructive(wanted.isNonDestructive())
                .setExclusive(wanted.isExclusive())
                .setMaxConsumers(wanted.maxConsumers());
        if (routing == RoutingType.ANYCAST && !operator.has(Permission.CREATE, name)) {
            queue.setUser(operator.userId()); // Its name then remains unusable over HTTP.
        }
        operator.tenants().requireCapacity(queue);
        server.createQueue(
                wanted.lastValueKey().isEmpty() ? queue : queue.setLastValueKey(wanted.lastValueKey()), true);
        return true;
    }

    boolean declareTopic(String name) throws Exception {
        var address = checked("topicName", name);
        operator.require("topicName", name, Permission.CREATE, address);
        operator.tenants().requireTopicCapacity(address);
        var known = server.getAddressInfo(address);
        if (known == null) {
            return server.addAddressInfo(new AddressInfo(address, RoutingType.MULTICAST));
        }
        var routings = EnumSet.copyOf(known.getRoutingTypes());
        return routings.add(RoutingType.MULTICAST) && server.updateAddressInfo(address, routings);
    }

    private SimpleString checked(String parameter, String text) {
        var name = SimpleString.of(text);
        if (text.length() > NameRules.LENGTH_MAX
                || CompositeAddress.isFullyQualified(text)
                || InternalQueues.of(name).isPresent()
                || !operator.isInTenant(name)
                || name.startsWith(server.getConfiguration().getManagementAddress())) {
            throw CmqError.PARAMETERS_ERROR.because(
                    parameter,
                    text,
                    "up to " + NameRules.LENGTH_MAX + " characters, without :: and not a name reserved by the broker");
        }
        return name;
    }

    void remove(String name, Precondition precondition) throws Exception {
        var queue = operator.queue("queueName", name, Permission.DELETE);
        precondition.check(Optional.empty());
        new DeletionRules(server).deleteUnused(queue);
    }
}
