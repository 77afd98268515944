/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.site.SiteCommand;
import io.quorummq.core.thread.CauseChain;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.peer.GrpcPeerClient;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.NotSentException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLException;

/** Calls the standby ports of the nodes of both sites. */
final class SiteClient implements AutoCloseable {
    private final GrpcPeerClient calls;

    SiteClient(SiteFiles files) {
        calls = GrpcPeerClient.forCommandLine(files.state().pairing(), files.tls())
                .expectingName(SitePairing.CERTIFICATE_NAME);
    }

    /** Returns the standby port of the node with the given peer endpoint. */
    static NodeAddress portOf(NodeAddress peer) {
        return new NodeAddress(peer.host(), ReplicationSettings.standbyPort(peer.port()));
    }

    /** Sends a request to the node with the given peer endpoint. What depends on the future must not block. */
    <Q, R> CompletableFuture<R> send(NodeAddress node, SiteCommand<Q, R> command, Q request) {
        return calls.call(portOf(node), command.name(), JsonCodec.bytes(request), command.timeout())
                .thenApply(command::decode);
    }

    /** Works like {@link #send}, and waits for the response. */
    <Q, R> R call(NodeAddress node, SiteCommand<Q, R> command, Q request) throws IOException, InterruptedException {
        try {
            return send(node, command, request).get();
        } catch (ExecutionException e) {
            throw new IOException(describe(node, e), e);
        }
    }

    /** Says why a call has failed. */
    static String describe(NodeAddress node, Throwable failure) {
        var cause = FutureFailure.cause(failure);
        if (CauseChain.contains(cause, SSLException.class)) {
            return portOf(node) + " and this node do not accept each other's certificates: it is paired with another"
                    + " cluster, or the files in data/standby/tls are wrong or have expired";
        }
        return portOf(node) + (cause instanceof NotSentException ? " is unreachable" : ": " + cause.getMessage());
    }

    @Override
    public void close() {
        calls.close();
    }
}
