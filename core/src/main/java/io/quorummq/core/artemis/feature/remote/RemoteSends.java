/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.feature.outbox.EncodedMessage;
import io.quorummq.core.artemis.feature.outbox.SendTarget;
import io.quorummq.core.queue.SendRules;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** The sends of one client to other shards. The methods may block, and names have the tenant's prefix. */
public final class RemoteSends {
    private final RemoteClient client;
    private final RemoteReplies replies;
    private final RemoteTargets targets;

    RemoteSends(RemoteClient client, RemoteReplies replies, RemoteTargets targets) {
        this.client = client;
        this.replies = replies;
        this.targets = targets;
    }

    /** Describes the destination of a send for the other methods. */
    public SendTarget.Key to(SimpleString address, @Nullable RoutingType routing, boolean isStated) {
        var isMqtt = client.connection().getProtocolName().startsWith(MqttShards.PROTOCOL);
        return new SendTarget.Key(client.account(), address, routing, isStated, isMqtt);
    }

    /** Throws the error that the owner would report for a message, or without one for a new producer. */
    public void check(SendTarget.Key destination, @Nullable Message message) throws Exception {
        targets.check(client, destination, message);
    }

    /** Returns the limits of the owner's queue, if it has any and responds. */
    public Optional<SendRules> rulesOf(SendTarget.Key destination) throws Exception {
        return targets.rulesOf(client, destination);
    }

    /** Returns the owner's answer if an address or its queue is missing and cannot be created. */
    public Optional<SendTarget> findMissing(SimpleString address) throws Exception {
        return targets.findMissing(client, to(address, RoutingType.ANYCAST, false));
    }

    public boolean takesHalfMessages(SendTarget.Key destination) throws Exception {
        return targets.takesHalfMessages(client, destination);
    }

    /** Has the owner prepare, commit or roll back a half message, and returns when that is durable. */
    public void sendHalfMessage(SimpleString queue, Message request) throws Exception {
        var encoded = EncodedMessage.of(request);
        var shard = client.context().owners().shardOf(queue.toString());
        try {
            client.block(client.send(shard, queue, RoutingType.ANYCAST, encoded));
        } catch (ShardUnavailableException outcomeUnknown) {
            client.disconnect(String.valueOf(outcomeUnknown.getMessage()));
            throw outcomeUnknown;
        }
    }

    /** Sends a message to an address that {@link RemoteNames#findTemporary} has just found, at once or when the transaction has committed. */
    public void reply(SimpleString address, @Nullable RoutingType routing, Message message, @Nullable Transaction tx)
            throws Exception {
        replies.send(client, address, routing, message, tx);
    }
}
