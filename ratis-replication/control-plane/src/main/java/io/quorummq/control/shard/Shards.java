/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.LeadershipTransferResponse;
import io.quorummq.core.thread.Threads;
import io.quorummq.replication.peer.PeerRejectedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;

/** The shards that this node knows, with or without a replica. Shards are added in the order of their numbers and never removed. */
public final class Shards {
    private final List<Shard> shards = new CopyOnWriteArrayList<>();
    private final List<Consumer<Shard>> listeners = new ArrayList<>();

    /** Adds the next shard, which must not be open yet. The listeners have seen it before anyone can look it up. */
    public synchronized void add(Shard shard) {
        if (shard.number() != shards.size()) {
            throw new IllegalArgumentException(
                    "cannot add shard " + shard.number() + "; the next shard is " + shards.size());
        }
        listeners.forEach(listener -> listener.accept(shard));
        shards.add(shard);
    }

    /** Calls the listener for every shard, now and whenever one is added. Must be called before the node starts. */
    public synchronized void forEachCurrentAndFuture(Consumer<Shard> listener) {
        listeners.add(listener);
        shards.forEach(listener);
    }

    /** Returns shard 0, which holds the cluster's metadata and the default tenant. */
    public Shard metadata() {
        return shards.get(0);
    }

    /** Returns a shard, or empty if this node does not know it yet. */
    public Optional<Shard> find(int number) {
        return number >= 0 && number < shards.size() ? Optional.of(shards.get(number)) : Optional.empty();
    }

    public List<Shard> all() {
        return Collections.unmodifiableList(shards);
    }

    /** Returns all shards except shard 0. */
    public List<Shard> dataShards() {
        return shards.stream().skip(1).toList();
    }

    /** Returns the number of this node's replicas, including that of shard 0. */
    public int replicaCount() {
        return (int) shards.stream().filter(Shard::hasReplica).count();
    }

    /** Executes a command for a shard on this node, which forwards it to the leader if necessary. */
    public <R> CompletableFuture<R> execute(int number, Call<R> call) {
        return onShard(number, shard -> shard.commands().execute(call));
    }

    /** Works like {@link Shard#transferLeadership}. */
    public CompletableFuture<LeadershipTransferResponse> transferLeadership(int number, String node) {
        return onShard(number, shard -> shard.transferLeadership(node));
    }

    private <R> CompletableFuture<R> onShard(int number, Function<Shard, CompletableFuture<R>> action) {
        return find(number)
                .map(action)
                .orElseGet(() -> CompletableFuture.failedFuture(new PeerRejectedException(
                        "this node does not know shard " + number + " yet: try again in a moment")));
    }

    /** Closes all shards in parallel, because each may wait for a leadership transfer. */
    public void close() {
        var closing = dataShards().stream()
                .map(shard -> CompletableFuture.runAsync(
                        shard::close, task -> Threads.start("close-shard-" + shard.name(), task)))
                .toList();
        try {
            metadata().close();
        } finally {
            closing.forEach(CompletableFuture::join);
        }
    }
}
