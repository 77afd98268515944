/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.queue.ShardLeader;
import io.quorummq.core.tenant.NameRanges;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/** The shards that this node can route requests to. It chooses the shard of a request by this node's layout. */
final class ShardTable {
    private final Credentials credentials;
    private final ToIntFunction<TenantName> homes;
    private final Function<TenantName, NameRanges> ranges;
    private final List<Entry> shards = new CopyOnWriteArrayList<>();

    ShardTable(Credentials credentials, ToIntFunction<TenantName> homes, Function<TenantName, NameRanges> ranges) {
        this.credentials = credentials;
        this.homes = homes;
        this.ranges = ranges;
    }

    /** Adds the shard with the next number. */
    void add(Entry shard) {
        shards.add(shard);
    }

    int count() {
        return shards.size();
    }

    Entry get(int number) {
        return shards.get(number);
    }

    /**
     * Returns the shard that is expected to own the request's name or tenant. While this node does not know that shard,
     * the result is shard 0, which rejects the request as misrouted.
     *
     * @param attempt how often the request has been tried before
     */
    Entry of(Action action, AuthenticatedRequest request, int attempt) {
        var count = count();
        var number = count == 1
                ? 0
                : tenantOf(action, request)
                        .map(tenant -> shardOf(tenant, action, request, attempt))
                        .orElse(0);
        return get(number < count ? number : 0);
    }

    private int shardOf(TenantName tenant, Action action, AuthenticatedRequest request, int attempt) {
        var home = homes.applyAsInt(tenant);
        var moved = ranges.apply(tenant);
        if (moved.isEmpty()) {
            return home;
        }
        var params = request.params();
        var route = action.route(params);
        if (route instanceof Route.Merged && params.allowsPartial()) {
            // Any shard can merge a list, and the home may be the one that is unavailable.
            var all = List.copyOf(moved.shards(home));
            return all.get((all.indexOf(home) + attempt) % all.size());
        }
        return route.firstStop().map(name -> moved.shardOf(name, home)).orElse(home);
    }

    /** Returns empty for a request that shard 0 executes, including one whose credential this node does not know. */
    private Optional<TenantName> tenantOf(Action action, AuthenticatedRequest request) {
        return credentials
                .findAccount(request.account())
                .map(Credential::tenant)
                .flatMap(own -> own.isDefault()
                        ? action.shardChoice().tenant(new RequestParams(request.parameters()))
                        : Optional.of(own));
    }

    int waitingForLeader() {
        return shards.stream().mapToInt(shard -> shard.waits().waiting()).sum();
    }

    /** Cancels all current waits for a leader, and every wait that starts later. */
    void cancelWaits() {
        shards.forEach(shard -> shard.waits().cancelAll());
    }

    /** The parts of the request path that each shard has for itself. */
    record Entry(
            ShardLeader leader, ActionExecutor executor, LeaderWaitList waits, ForwardedRequestHandler forwarded) {}
}
