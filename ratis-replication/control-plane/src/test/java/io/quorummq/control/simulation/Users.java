/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.ConfigApplyRequest;
import io.quorummq.control.protocol.AdminRequests.CopiesRequest;
import io.quorummq.control.protocol.AdminRequests.DrainRequest;
import io.quorummq.control.protocol.AdminRequests.MaintenanceRequest;
import io.quorummq.control.protocol.AdminRequests.SplitRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ConfigRevision;
import io.quorummq.core.Precondition;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Operators and clients. They act through random nodes, and never wait for an earlier request. */
final class Users {
    private static final List<TenantName> TENANTS =
            List.of(TenantName.DEFAULT, new TenantName("acme"), new TenantName("beta"));
    private static final int SHARDS_MAX = 5;

    private final SimulatedCluster cluster;
    private final EventLoop loop;
    private int sequence;

    Users(SimulatedCluster cluster) {
        this.cluster = cluster;
        loop = cluster.loop;
    }

    /** Sends to every shard that claims a name, as a node with an outdated layout might. */
    void send() {
        var tenant = loop.pick(TENANTS);
        var name = loop.pick(SafetyChecker.NAMES);
        for (var engine : cluster.engines()) {
            engine.serving(tenant, name)
                    .ifPresent(known ->
                            count("send", engine.send(new Message(tenant, known.createdMillis(), name, ++sequence))));
        }
    }

    void operate() {
        var node = loop.pick(cluster.nodes).label();
        var shards = cluster.checker.layout().shardCount();
        switch (loop.below(16)) {
            case 0, 1, 2 -> createTenant();
            case 3 -> deleteTenant();
            case 4, 5, 6, 7 -> split();
            case 8 -> {
                if (shards < SHARDS_MAX) {
                    execute(Call.of(AdminCommands.SHARD_ADD));
                }
            }
            case 9, 10 -> execute(Call.of(AdminCommands.DRAIN, new DrainRequest(node, loop.chance(0.3))));
            case 11 ->
                execute(Call.of(
                        AdminCommands.COPIES, new CopiesRequest(loop.pick(List.of("3", "3", "4", CopiesRequest.ALL)))));
            case 12 -> execute(Call.of(AdminCommands.MAINTENANCE, new MaintenanceRequest(loop.below(8))));
            case 13 -> execute(AdminCommands.transfer(loop.below(shards), node));
            default -> applyConfiguration();
        }
    }

    void createTenant() {
        var tenant = new Tenant(TENANTS.get(1 + loop.below(2)), Map.of()).withSpread(true);
        var shard = loop.chance(0.5)
                ? OptionalInt.empty()
                : OptionalInt.of(loop.below(cluster.checker.layout().shardCount()));
        onMetadataLeaders(
                "create " + tenant.name(), process -> count("tenant created", process.tenants.create(tenant, shard)));
    }

    private void deleteTenant() {
        var tenant = TENANTS.get(1 + loop.below(2));
        cluster.engines().forEach(engine -> count("consume", engine.consumeAll(tenant)));
        loop.after(
                loop.millis(0, 50),
                () -> onMetadataLeaders(
                        "delete " + tenant,
                        process -> count("tenant deleted", process.tenants.delete(tenant, Precondition.NONE))));
    }

    private void onMetadataLeaders(String what, Consumer<SimulatedProcess> action) {
        loop.trace("OPERATOR " + what);
        cluster.processes().stream()
                .filter(process -> process.shards.metadata().serving().isPresent())
                .forEach(action);
    }

    private void split() {
        var tenant = loop.pick(TENANTS);
        var name = loop.pick(SafetyChecker.NAMES);
        var range = loop.chance(0.5)
                ? null
                : (loop.chance(0.5) ? NameRange.ofPrefix(name) : new NameRange(name, Optional.empty())).text();
        if (range != null && tenant.isDefault()) {
            cluster.engines().stream()
                    .filter(engine -> engine.get(tenant).shard() == engine.shard())
                    .forEach(engine -> count("spread", engine.change(tenant, known -> known.withSpread(true))));
        }
        if (cluster.checker.layout().shardCount() < SHARDS_MAX) {
            execute(Call.of(AdminCommands.SHARD_SPLIT, new SplitRequest(tenant.value(), range, true, false)));
        }
    }

    private void applyConfiguration() {
        var known = cluster.processes().stream()
                .flatMap(process -> process.revisions.current().stream())
                .mapToLong(ConfigRevision::number)
                .max()
                .orElse(0);
        do {
            execute(Call.of(
                    AdminCommands.CONFIG_APPLY,
                    new ConfigApplyRequest(SimulatedSettings.xml(++sequence), "n1", known, true, null)));
        } while (loop.chance(0.3));
    }

    /** Cancels the drains, which would otherwise keep replicas and leaders from spreading. */
    void cancelDrains() {
        cluster.checker.layout().policy().draining().stream()
                .sorted()
                .forEach(node -> execute(Call.of(AdminCommands.DRAIN, new DrainRequest(node, true))));
    }

    private void execute(Call<?> call) {
        var name = call.type().name();
        loop.trace("OPERATOR " + name
                + (call.type() == AdminCommands.CONFIG_APPLY
                        ? ""
                        : " " + new TreeMap<>(call.request().arguments())));
        loop.pick(cluster.nodes).process().ifPresent(process -> count(name, process.shards.execute(0, call)));
    }

    private void count(String what, CompletionStage<?> request) {
        BackgroundTasks.whenDone(request, (response, failure) -> {
            if (failure == null) {
                loop.reached(what);
            } else {
                var cause = FutureFailure.cause(failure);
                loop.trace(what + " failed: " + cause);
                if (cause instanceof NullPointerException
                        || cause instanceof NoSuchElementException
                        || cause instanceof IndexOutOfBoundsException
                        || cause instanceof UnsupportedOperationException) {
                    loop.violate(Invariant.NO_UNEXPECTED_FAILURE, what + " failed with " + cause, cause);
                }
            }
        });
    }
}
