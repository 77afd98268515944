/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.artemis.feature.outbox.SendTarget.State;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.MessageCount;
import io.quorummq.core.artemis.queue.catalog.QueueLookup;
import io.quorummq.core.artemis.queue.send.Send;
import io.quorummq.core.queue.QueueAttribute;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;
import org.apache.activemq.artemis.utils.CompositeAddress;

/** Tells another shard which of its clients' messages this one would reject if they were sent here. */
record TargetDescriber(ActiveMQServer server, EngineContext context, DestinationResolver destinations) {
    SendTarget describe(SendTarget.Key key) throws Exception {
        var address = CompositeAddress.extractAddressName(key.address());
        var hasAddress = server.getAddressInfo(address) != null;
        if (key.isMqtt()
                && context.part(MessageRetainer.class)
                        .literalTopic(key.address())
                        .isPresent()) {
            return SendTarget.UNKNOWN;
        }
        DestinationResolver.Destination destination;
        try {
            destination = destinations.preview(key);
        } catch (NotStoredException e) {
            var state = e.isDenial() ? State.DENIED : State.MISSING;
            return e.isPermanent()
                    ? new SendTarget(
                            state,
                            "cannot send to " + key.address() + ": " + e.reason(),
                            hasAddress,
                            Optional.empty(),
                            0,
                            false)
                    : SendTarget.UNKNOWN;
        }
        var queue = new QueueLookup(server, context.queues())
                .queueAt(key.address())
                .filter(found -> destination.routing() == null || destination.routing() == found.getRoutingType());
        var full = whyFull(address, hasAddress && !destinations.namesForeignQueue(key.address()));
        return new SendTarget(
                full.isPresent() ? State.FULL : State.OPEN,
                full.orElse(""),
                hasAddress,
                queue.flatMap(Send::rulesOf),
                queue.map(MessageCount::of).orElse(0L),
                queue.flatMap(found -> found.rules().record())
                        .filter(record -> QueueAttribute.TRANSACTION.of(record.attributes()) == 1)
                        .isPresent());
    }

    private Optional<String> whyFull(SimpleString address, boolean wouldStore) throws Exception {
        var paging = server.getPagingManager();
        if (paging.isDiskFull()) {
            return Optional.of("the disk of the shard that has " + address + " is full");
        }
        return Optional.ofNullable(wouldStore ? paging.getPageStore(address) : null)
                .filter(pages -> pages.getAddressFullMessagePolicy() == AddressFullMessagePolicy.FAIL && pages.isFull())
                .map(pages -> "address " + address + " is full");
    }
}
