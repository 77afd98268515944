/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.outbox;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.ResolveRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandContext;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.artemis.feature.remote.InDoubtBranch;
import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Reports on the remote consumers of the shards that this node leads, and lets an operator resolve a transaction branch that is in doubt. */
public record RemoteConsumerService(String self, Shards shards, ReplicatedLayout layout) implements NodeService {
    private static final int WARNINGS_PER_SHARD_MAX = 10;

    private static final CommandType<BranchRequest, Empty> RESOLVE = CommandType.writing(
            "branch-resolve", Target.SHARD_LEADER, BranchRequest.class, Empty.class, Duration.ofSeconds(20));

    record BranchRequest(String branch, ResolveRequest.Outcome outcome) {}

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.of(AdminCommands.SHARD_RESOLVE, (request, context) -> relay(request)),
                CommandHandler.of(RESOLVE, RemoteConsumerService::resolve));
    }

    private CompletableFuture<Empty> relay(ResolveRequest request) throws PeerRejectedException {
        var call = Call.of(RESOLVE, new BranchRequest(request.branch(), request.outcome()));
        return new LeaderRelay(shards, layout).send(request.shard(), call);
    }

    private static CompletableFuture<Empty> resolve(BranchRequest request, CommandContext context) {
        return context.broker()
                .remote()
                .branches()
                .resolve(request.branch(), request.outcome() == ResolveRequest.Outcome.COMMIT)
                .thenCompose(wasOpen -> wasOpen
                        ? CompletableFuture.completedFuture(Empty.INSTANCE)
                        : CompletableFuture.failedFuture(new PeerRejectedException("branch " + request.branch()
                                + " is not in doubt on shard " + context.shard().number()
                                + "; 'quorummq cluster status' lists the branches that are")));
    }

    @Override
    public List<String> warnings() {
        return shards.all().stream().flatMap(this::warningsOf).toList();
    }

    private Stream<String> warningsOf(Shard shard) {
        var branches =
                engineOf(shard).map(engine -> engine.branches().inDoubt()).orElse(List.of());
        var omitted = branches.size() - WARNINGS_PER_SHARD_MAX;
        return Stream.concat(
                        branches.stream().limit(WARNINGS_PER_SHARD_MAX).map(branch -> describe(branch, shard.number())),
                        omitted > 0
                                ? Stream.of("further transaction branches in doubt on shard " + shard.number() + ": "
                                        + omitted)
                                : Stream.<String>empty())
                .map(warning -> self + ": " + warning);
    }

    private static String describe(InDoubtBranch branch, int shard) {
        return "transaction branch " + branch.id() + " on shard " + shard + " has been in doubt for "
                + branch.age().toSeconds() + " s and blocks " + branch.messages()
                + (branch.messages() == 1 ? " message" : " messages") + "; it waits for shard " + branch.coordinator()
                + " or for an XA transaction manager. If that will not return, see 'quorummq shard resolve --help'";
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder(
                        "quorummq.remote.branches.in.doubt",
                        () -> sum(engine -> engine.branches().inDoubt().size()))
                .description(
                        "Transaction branches that have waited for their outcome for 10 seconds or more, on the shards that this node leads")
                .register(registry);
        Gauge.builder("quorummq.remote.transit.bytes", () -> sum(RemoteEngine::transitBytes))
                .description(
                        "Heap that messages from other shards occupy until they are written to this node's consumers")
                .register(registry);
    }

    private long sum(ToLongFunction<RemoteEngine> value) {
        return shards.all().stream()
                .flatMap(shard -> engineOf(shard).stream())
                .mapToLong(value)
                .sum();
    }

    private static Optional<RemoteEngine> engineOf(Shard shard) {
        return shard.serving().map(leader -> leader.broker().remote());
    }
}
