/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/** Sends a request to all other nodes in parallel while this node is starting, and waits for every response. */
record PeerBroadcaster(PeerClient peers) {
    private static final Duration LIMIT = Duration.ofSeconds(5);

    /** The outcome of the request to one node. */
    sealed interface Outcome {
        record Answered(String text) implements Outcome {}

        /** The node rejected the request and will not execute it later. */
        record Refused(String reason) implements Outcome {}

        /** The node was unreachable or did not respond in time, so the request should be retried. */
        record Silent(String reason) implements Outcome {}
    }

    Map<String, Outcome> ask(Map<String, NodeAddress> nodes, String service, Function<String, String> request)
            throws InterruptedException {
        var calls = new LinkedHashMap<String, CompletableFuture<byte[]>>();
        nodes.forEach((label, address) -> calls.put(
                label, peers.call(address, service, request.apply(label).getBytes(UTF_8), LIMIT)));
        var outcomes = new LinkedHashMap<String, Outcome>();
        for (var call : calls.entrySet()) {
            outcomes.put(call.getKey(), outcome(call.getValue()));
        }
        return outcomes;
    }

    private static Outcome outcome(CompletableFuture<byte[]> call) throws InterruptedException {
        try {
            return new Outcome.Answered(new String(call.get(), UTF_8));
        } catch (ExecutionException e) {
            var cause = FutureFailure.cause(e);
            return cause instanceof PeerRejectedException
                    ? new Outcome.Refused(String.valueOf(cause.getMessage()))
                    : new Outcome.Silent(String.valueOf(cause.getMessage()));
        }
    }
}
