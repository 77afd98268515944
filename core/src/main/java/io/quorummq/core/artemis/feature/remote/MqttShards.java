/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.thread.Futures;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/** Carries the requests of MQTT sessions, which outlive their connections, to the shards that have their queues. */
public final class MqttShards {
    /** The name of the protocol, to which Artemis appends the version for MQTT 5. */
    static final String PROTOCOL = "MQTT";

    private final RemoteContext context;
    private final ProxyLinks links;

    /** The part of the engine that executes the requests. */
    public interface Owner extends EnginePart {
        /**
         * Executes a request, in an operation context whose writes are durable before the response is sent.
         *
         * @param client opens the client's session on this shard, which fails if the request has no client
         */
        List<String> execute(List<String> request, Callable<ServerSession> client) throws Exception;
    }

    /** The protocol data of an MQTT client's consumer, which has no credit without it. */
    public interface Subscriber {
        /** Returns how many messages the owner of a queue may send ahead. */
        int window();
    }

    /** The IDs that a delivered message and its queue have on their shard. No other shard uses them, and a split does not change them. */
    public record Origin(long queueId, long messageId) {}

    MqttShards(RemoteContext context, ProxyLinks links) {
        this.context = context;
        this.links = links;
    }

    /**
     * Sends a request that needs no client to each shard once.
     *
     * @param address the address that the shards must still have, or an empty one
     */
    public CompletableFuture<List<List<String>>> request(
            List<Integer> shards, SimpleString address, List<String> request) {
        return Futures.allOf(shards.stream()
                .map(shard -> links.with(shard, owner -> {
                    var client = context.nextNumber();
                    owner.link().send(new Frame.Open(client, "", PROTOCOL, "", "", false));
                    var response = owner.call(
                            call -> new Frame.Request(call, client, Frame.Operation.MQTT, arguments(address, request)));
                    owner.link().send(new Frame.Close(client));
                    return response;
                }))
                .toList());
    }

    static List<String> arguments(SimpleString address, List<String> request) {
        return Stream.concat(Stream.of(address.toString()), request.stream()).toList();
    }

    /** Completes when this shard's earlier writes are durable, which proves that it had no other leader. */
    public CompletableFuture<Void> confirmLeadership() {
        return context.confirmLeadership();
    }

    /** Waits for a limited time, without taking a thread from the engine's pool. */
    public <T> T block(CompletableFuture<T> result) throws Exception {
        return RemoteClient.block(context, result);
    }

    /** Returns whether this shard has closed the connection because of another shard. */
    public boolean hasClosed(RemotingConnection connection) {
        return context.hasClosed(connection);
    }
}
