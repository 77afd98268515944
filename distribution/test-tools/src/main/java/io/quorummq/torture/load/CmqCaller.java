/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.CmqTransportException;
import java.net.ConnectException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Sends the CMQ requests of a client of the fault-injection test to one node and switches to
 * the next node after a failure. Failed calls are not retried. Not thread-safe.
 */
final class CmqCaller {
    /** A safety limit; the client times out each call long before this. */
    private static final int CALL_SECONDS_MAX = 60;

    /** The error code returned when there is no leader, or when the leader was lost before it responded. */
    private static final int FAILED_IN_THE_NODE = 6000;

    private static final int MAKING_CALLS_MAX = 10;
    /** The "already exists" codes for a queue or topic, and for a subscription. */
    private static final Set<Integer> EXISTS = Set.of(4460, 4490);

    private final List<CmqClient> nodes;
    private int current;

    CmqCaller(List<CmqClient> nodes, int first) {
        this.nodes = nodes;
        this.current = first % nodes.size();
    }

    /** Makes a call and returns its response. Throws {@link CmqErrorResponseException}, or the exception that prevented a response. */
    <T> T call(Function<CmqClient, CompletableFuture<T>> action) throws Exception {
        try {
            return action.apply(nodes.get(current)).get(CALL_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof CmqErrorResponseException rejection)
                    || rejection.code() == FAILED_IN_THE_NODE) {
                switchNode();
            }
            throw e.getCause() instanceof Exception cause ? cause : e;
        } catch (TimeoutException e) {
            switchNode();
            throw e;
        }
    }

    /** Creates a resource that may already exist. Retries while no leader responds, and skips nodes that are gone. */
    <T> void callIdempotent(Function<CmqClient, CompletableFuture<T>> action) throws Exception {
        for (var calls = 1; ; calls++) {
            try {
                call(action);
                return;
            } catch (CmqErrorResponseException rejection) {
                if (EXISTS.contains(rejection.code())) {
                    return;
                }
                if (rejection.code() != FAILED_IN_THE_NODE || calls == MAKING_CALLS_MAX) {
                    throw rejection;
                }
            } catch (CmqTransportException failure) {
                if (!(failure.getCause() instanceof ConnectException) || calls == MAKING_CALLS_MAX) {
                    throw failure;
                }
            }
        }
    }

    private void switchNode() {
        current = (current + 1) % nodes.size();
    }
}
