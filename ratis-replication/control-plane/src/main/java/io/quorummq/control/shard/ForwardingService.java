/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.core.queue.NotForwardedException;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.peer.PeerService;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The peer service through which the leader executes CMQ requests that other nodes forward to it. */
public final class ForwardingService implements PeerService {
    static final String NAME = "cmq";

    private final Function<byte[], CompletableFuture<byte[]>> requests;

    public ForwardingService(Function<byte[], CompletableFuture<byte[]>> requests) {
        this.requests = requests;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletableFuture<byte[]> call(byte[] request) {
        return ForwardedCall.of(requests.apply(request), ForwardingService::translateFailure);
    }

    private static Throwable translateFailure(Throwable failure) {
        return failure instanceof NotForwardedException
                ? new PeerRejectedException(String.valueOf(failure.getMessage()))
                : failure;
    }
}
