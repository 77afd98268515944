/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.activemq.artemis.api.core.SimpleString;

/** The links from this shard to the owners that its clients have used. A lost link is replaced in the background. */
final class ProxyLinks {
    private final RemoteContext context;
    private final Runnable onFirstUse;
    private final Map<Integer, ProxyLink> links = new ConcurrentHashMap<>();

    /** The shards whose last link was lost. Requests for them fail at once, until a new link has been accepted. */
    private final Set<Integer> lost = ConcurrentHashMap.newKeySet();

    ProxyLinks(RemoteContext context, Runnable onFirstUse) {
        this.context = context;
        this.onFirstUse = onFirstUse;
    }

    /** Runs work with the link to a shard, or fails with {@link ShardUnavailableException}. */
    <T> CompletableFuture<T> with(int shard, Function<ProxyLink, CompletableFuture<T>> work) {
        if (context.isStopping()) {
            return CompletableFuture.failedFuture(ShardUnavailableException.of(shard));
        }
        var known = links.computeIfAbsent(shard, first -> new ProxyLink(context, shard));
        onFirstUse.run();
        var isUsable = !known.link().isClosed() && (known.link().isEstablished() || !lost.contains(shard));
        return isUsable ? work.apply(known) : CompletableFuture.failedFuture(ShardUnavailableException.of(shard));
    }

    Optional<Link> find(int shard, long id) {
        return Optional.ofNullable(links.get(shard)).map(ProxyLink::link).filter(link -> link.id() == id);
    }

    void forget(RemoteClient client) {
        links.values().forEach(link -> link.forget(client));
    }

    void forgetTemporaryQueue(RemoteClient client, SimpleString name) {
        links.values().forEach(link -> link.forgetTemporaryQueue(client, name));
    }

    /** Sends heartbeats and replaces lost links. Must be called several times a second. */
    void check() {
        links.replaceAll((shard, known) -> {
            if (!known.link().isClosed()) {
                return known;
            }
            lost.add(shard);
            return new ProxyLink(context, shard);
        });
        links.values().forEach(known -> known.link().check());
    }

    void close() {
        links.values().forEach(known -> known.link().close());
    }
}
