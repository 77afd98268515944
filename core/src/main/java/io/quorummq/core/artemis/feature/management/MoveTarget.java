/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.message.NameRules;
import io.quorummq.core.remote.RemoteQueues;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.utils.CompositeAddress;

/**
 * The queue to which a move takes a message.
 *
 * @param destination the queue's address, followed by {@code ::} and its name if that differs
 * @param local the queue itself, or empty if it is on another shard
 */
record MoveTarget(SimpleString destination, Optional<Queue> local) {
    static MoveTarget of(Queue queue) {
        return new MoveTarget(QueueAddress.destinationOf(queue), Optional.of(queue));
    }

    /**
     * Searches the tenant's other shards for a queue that messages can be forwarded to, which excludes temporary
     * queues. Throws {@link io.quorummq.core.remote.AnswerPendingException} until they have responded.
     */
    static Optional<MoveTarget> findRemote(String name, OperatorAccess operator, RemoteQueues remote) {
        return operator.tenant()
                .map(tenant -> tenant.nameOf(name))
                .filter(own -> !own.isEmpty() && own.length() <= NameRules.LENGTH_MAX)
                .flatMap(remote::destinationOf)
                .map(destination -> new MoveTarget(SimpleString.of(destination), Optional.empty()))
                .filter(target ->
                        operator.tenants().owners().isRemote(target.address().toString()));
    }

    SimpleString address() {
        return CompositeAddress.extractAddressName(destination);
    }

    SimpleString name() {
        return CompositeAddress.extractQueueName(destination);
    }
}
