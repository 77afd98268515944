/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.NotSentException;
import io.quorummq.replication.peer.PeerClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Carries the calls between nodes. It delays them, and while it is unreliable it also drops and repeats them. */
final class SimulatedNetwork {
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(15);

    private final SimulatedCluster cluster;
    private final EventLoop loop;
    private final List<Set<SimulatedNode>> cuts = new ArrayList<>();
    private double faultRate;

    SimulatedNetwork(SimulatedCluster cluster) {
        this.cluster = cluster;
        loop = cluster.loop;
    }

    void setFaultRate(double rate) {
        faultRate = rate;
    }

    /** Cuts the link between two nodes for some time. */
    void cut(SimulatedNode one, SimulatedNode other, Duration time) {
        var link = Set.of(one, other);
        cuts.add(link);
        loop.after(time, () -> cuts.remove(link));
    }

    void heal() {
        cuts.clear();
        faultRate = 0;
    }

    boolean isLinked(SimulatedNode one, SimulatedNode other) {
        return cuts.isEmpty() || one == other || !cuts.contains(Set.of(one, other));
    }

    PeerClient clientOf(SimulatedNode from, SimulatedScheduler caller) {
        return (address, service, request, limit) -> {
            var response = caller.orTimeout(new CompletableFuture<byte[]>(), limit);
            var to = cluster.node(address.host());
            if (caller.isAlive()) {
                Consumer<CompletableFuture<byte[]>> reply = result -> BackgroundTasks.whenDone(
                        result,
                        (bytes, failure) -> transmit(
                                to,
                                from,
                                () -> caller.runWhenResumed(() -> {
                                    if (failure == null) {
                                        response.complete(bytes);
                                    } else {
                                        response.completeExceptionally(FutureFailure.cause(failure));
                                    }
                                })));
                if (limit.compareTo(KEEP_ALIVE) > 0) {
                    caller.schedule(KEEP_ALIVE, () -> {
                        if (to.process()
                                .filter(process -> process.scheduler.isPaused())
                                .isPresent()) {
                            response.completeExceptionally(new IOException("the keep-alive has failed"));
                        }
                    });
                }
                transmit(from, to, () -> reply.accept(deliver(to, address, service, request)));
                if (loop.chance(faultRate)) {
                    loop.after(loop.millis(1, 8000), () -> {
                        var unused = deliver(to, address, service, request);
                    });
                }
            }
            return response;
        };
    }

    private void transmit(SimulatedNode from, SimulatedNode to, Runnable arrival) {
        if (isLinked(from, to) && !loop.chance(faultRate)) {
            loop.after(loop.chance(2 * faultRate) ? loop.millis(10, 2500) : loop.millis(0.2, 8), arrival);
        }
    }

    private static CompletableFuture<byte[]> deliver(
            SimulatedNode to, NodeAddress address, String service, byte[] request) {
        return to.process()
                .flatMap(process -> process.receive(address, service, request))
                .orElseGet(() ->
                        CompletableFuture.failedFuture(new NotSentException("connection refused", new IOException())));
    }
}
