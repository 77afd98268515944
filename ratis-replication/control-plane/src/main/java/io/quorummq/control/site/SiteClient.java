/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.core.thread.CauseChain;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.NotSentException;
import io.quorummq.replication.peer.PeerClient;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;

/** Calls the standby ports of the nodes of both sites. */
public final class SiteClient implements AutoCloseable {
    private static final Duration WAIT_MAX = Duration.ofDays(2);

    private final PeerClient calls;
    private final Scheduler scheduler;
    private final Runnable closer;

    public SiteClient(PeerClient calls, Scheduler scheduler, Runnable closer) {
        this.calls = calls;
        this.scheduler = scheduler;
        this.closer = closer;
    }

    Scheduler scheduler() {
        return scheduler;
    }

    /** Returns the standby port of the node with the given peer endpoint. */
    public static NodeAddress portOf(NodeAddress peer) {
        return new NodeAddress(peer.host(), ReplicationSettings.standbyPort(peer.port()));
    }

    /** Sends a request to the node with the given peer endpoint. What depends on the future must not block. */
    public <Q, R> CompletableFuture<R> send(NodeAddress node, SiteCommand<Q, R> command, Q request) {
        return calls.call(portOf(node), command.name(), JsonCodec.bytes(request), command.timeout())
                .thenApply(command::decode);
    }

    /** Works like {@link #send}, and waits for the response. */
    <Q, R> R call(NodeAddress node, SiteCommand<Q, R> command, Q request) throws IOException, InterruptedException {
        try {
            return scheduler.await(send(node, command, request), WAIT_MAX);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(describe(node, e), e);
        }
    }

    /** Waits for calls whose failures have been handled. */
    <T> T join(CompletableFuture<T> responses) {
        try {
            return scheduler.await(responses, WAIT_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        } catch (ExecutionException | TimeoutException e) {
            throw new CompletionException(e);
        }
    }

    /** Says why a call has failed. */
    public static String describe(NodeAddress node, Throwable failure) {
        var cause = FutureFailure.cause(failure);
        if (CauseChain.contains(cause, SSLException.class)) {
            return portOf(node) + " and this node do not accept each other's certificates: it is paired with another"
                    + " cluster, or the files in data/standby/tls are wrong or have expired";
        }
        return portOf(node) + (cause instanceof NotSentException ? " is unreachable" : ": " + cause.getMessage());
    }

    @Override
    public void close() {
        closer.run();
    }
}
