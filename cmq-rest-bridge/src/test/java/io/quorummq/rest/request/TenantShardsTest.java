/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.Page;
import io.quorummq.core.remote.ForeignQueueNames;
import io.quorummq.core.remote.TenantPart;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.NameRanges;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.rest.action.ListMerger;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/** Tests the calls of shard 0, whose record knows of shard 1 but not that shard 2 was split off shard 1. */
final class TenantShardsTest {
    private static final NameRanges OF_HOME = NameRanges.NONE.with(NameRange.ofPrefix("m"), 1);
    private static final NameRanges OF_OTHERS = OF_HOME.with(NameRange.ofPrefix("mz"), 2);
    private static final Reply NO_LEADER = Reply.error(CmqError.INTERNAL_ERROR.naming("there is no leader"));
    private static final Route.Holder WANTED = new Route.QueueHolder("sub");
    private static final AuthenticatedRequest REQUEST =
            new AuthenticatedRequest(1, 0, "PurgeQueue", Map.of("queueName", "sub", "Window", "0,9999,1"), "host");

    private final List<String> calls = new ArrayList<>();

    @Test
    void shardThatOnlyAnotherOneKnowsIsAskedAndEarlierRepliesAreDiscarded() {
        var shards = shards((shard, request) -> Reply.of("call", calls.size()));

        var replies =
                shards.ask(shard -> new Page.Window(0, 1)).toCompletableFuture().join();

        assertThat(replies).containsOnlyKeys(0, 1, 2);
        assertThat(replies.values()).allSatisfy(members -> {
            assertThat(members).containsOnlyKeys("call");
            assertThat(ListMerger.number(members, "call")).isGreaterThan(2);
        });
    }

    @Test
    void listFailsIfThatShardIsUnavailable() {
        var shards = shards((shard, request) -> shard == 2 ? NO_LEADER : Reply.done());

        assertThatThrownBy(() -> shards.ask(shard -> new Page.Window(0, 1))
                        .toCompletableFuture()
                        .join())
                .hasMessageContaining("shard 2 of the tenant is unavailable, nothing was done");
    }

    @Test
    void partialListWithoutAnyShardCanBeRepeated() {
        var partial = new AuthenticatedRequest(1, 0, "ListQueue", Map.of("allowPartial", "1"), "host");
        var shards = new TenantShards(
                (shard, request) -> CompletableFuture.completedFuture(NO_LEADER),
                Runnable::run,
                new TenantPart(new Tenant(TenantName.DEFAULT, Map.of()).withRanges(OF_HOME), 0),
                partial);

        assertThatThrownBy(() -> shards.ask(shard -> new Page.Window(0, 1))
                        .toCompletableFuture()
                        .join())
                .cause()
                .hasMessageContaining("all shards")
                .isInstanceOfSatisfying(
                        CmqException.class,
                        error -> assertThat(error.details().kind()).isEqualTo(ErrorKind.UNAVAILABLE));
    }

    @Test
    void queueIsNotReportedMissingWhileAShardIsUnavailable() {
        var shards = shards((shard, request) -> shard == 2 ? NO_LEADER : Reply.done());

        assertThatThrownBy(() -> shards.relayTo(WANTED, new ForeignQueueNames())
                        .toCompletableFuture()
                        .join())
                .hasMessageContaining("shard 2 of the tenant is unavailable");
    }

    @Test
    void relayedRequestFollowsAQueueThatMovesAfterItWasLocated() {
        var shards = shards((shard, request) -> {
            var holder = calls.contains("PurgeQueue on 1") ? 2 : 1;
            if (request.action().equals("Locate")) {
                return shard == holder ? Reply.of("found", "mz::sub") : Reply.done();
            }
            return shard == holder ? Reply.of("msgCount", 3) : TenantShards.gone();
        });

        var reply = shards.relayTo(WANTED, new ForeignQueueNames())
                .toCompletableFuture()
                .join();

        assertThat(reply).contains(Reply.of("msgCount", 3));
        assertThat(calls).containsOnlyOnce("PurgeQueue on 1", "PurgeQueue on 2");
    }

    @Test
    void onlyAShardCanSetAWindowAndItSurvivesForwarding() {
        var window = new Page.Window(3, 4, 5);

        assertThat(forwarded(REQUEST).isFromShard()).isFalse();
        assertThat(forwarded(REQUEST).params().window()).isEmpty();
        assertThat(forwarded(REQUEST.relayed()).params().window()).isEmpty();
        assertThat(forwarded(REQUEST.forWindow(window)).params().window()).contains(window);
    }

    private static AuthenticatedRequest forwarded(AuthenticatedRequest request) {
        return AuthenticatedRequest.decode(request.encode());
    }

    private TenantShards shards(BiFunction<Integer, AuthenticatedRequest, Reply> respond) {
        return on(0, (target, request) -> {
            var shard = target.orElseThrow();
            calls.add(request.action() + " on " + shard);
            var responder = on(shard, (none, unused) -> new CompletableFuture<>());
            return CompletableFuture.completedFuture(responder.withKnownShards(respond.apply(shard, request)));
        });
    }

    private static TenantShards on(
            int shard, BiFunction<OptionalInt, AuthenticatedRequest, CompletableFuture<Reply>> send) {
        var tenant = new Tenant(TenantName.DEFAULT, Map.of()).withRanges(shard == 0 ? OF_HOME : OF_OTHERS);
        return new TenantShards(send, Runnable::run, new TenantPart(tenant, shard), REQUEST);
    }
}
