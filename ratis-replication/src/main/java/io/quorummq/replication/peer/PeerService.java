/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import java.util.concurrent.CompletableFuture;

/**
 * A service that this node offers to other nodes and to the cluster's command-line tools. It is addressed by name on
 * the peer port.
 */
public interface PeerService {
    /** Returns the service name, which consists of lower-case letters, digits and '-'. */
    String name();

    /**
     * Executes a call without blocking. If the future fails with {@link PeerRejectedException}, the caller knows that nothing was
     * executed; after any other failure, the outcome is unknown to the caller. The future is canceled when the caller
     * disconnects.
     */
    CompletableFuture<byte[]> call(byte[] request);
}
