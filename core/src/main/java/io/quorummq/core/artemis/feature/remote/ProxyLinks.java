/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.jspecify.annotations.Nullable;

/** The links from this shard to the owners that its clients have used. A lost link is replaced when it is needed, or in the background. */
final class ProxyLinks {
    private static final Duration STALL_CHECK_PERIOD = Duration.ofMillis(100);

    private final RemoteContext context;
    private final Runnable onFirstUse;
    private final Map<Integer, ProxyLink> links = new ConcurrentHashMap<>();

    /** The shards whose last link has timed out. Requests for them fail at once, until a new link has been accepted. */
    private final Set<Integer> silent = ConcurrentHashMap.newKeySet();

    ProxyLinks(RemoteContext context, Runnable onFirstUse) {
        this.context = context;
        this.onFirstUse = onFirstUse;
    }

    /** Runs work with the link to a shard, or fails with {@link ShardUnavailableException}. */
    <T> CompletableFuture<T> with(int shard, Function<ProxyLink, CompletableFuture<T>> work) {
        if (context.isStopping()) {
            return CompletableFuture.failedFuture(ShardUnavailableException.of(shard));
        }
        var known = links.compute(shard, this::unlessLost);
        onFirstUse.run();
        var isUsable = known.link().isEstablished() || !silent.contains(shard);
        return isUsable ? work.apply(known) : CompletableFuture.failedFuture(ShardUnavailableException.of(shard));
    }

    /** Works like {@link #with}, but also fails as soon as the shard is late, whatever the work has sent so far. */
    <T> CompletableFuture<T> withUnlessStalled(int shard, Function<ProxyLink, CompletableFuture<T>> work) {
        return with(shard, owner -> {
            var result = owner.link().isStalled()
                    ? new CompletableFuture<T>()
                    : work.apply(owner).copy();
            failWhenStalled(owner.link(), result);
            return result;
        });
    }

    private void failWhenStalled(Link link, CompletableFuture<?> result) {
        if (link.isStalled()) {
            result.completeExceptionally(ShardUnavailableException.of(link.peer()));
        } else if (!result.isDone()) {
            context.after(STALL_CHECK_PERIOD, () -> failWhenStalled(link, result));
        }
    }

    private ProxyLink unlessLost(int shard, @Nullable ProxyLink known) {
        if (known != null && !known.link().isClosed()) {
            return known;
        }
        if (known != null && known.link().hasTimedOut()) {
            silent.add(shard);
        } else {
            silent.remove(shard);
        }
        return new ProxyLink(context, shard);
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
        links.keySet().forEach(shard -> links.compute(shard, this::unlessLost));
        links.values().forEach(known -> known.link().check());
    }

    void close() {
        links.values().forEach(known -> known.link().close());
    }
}
