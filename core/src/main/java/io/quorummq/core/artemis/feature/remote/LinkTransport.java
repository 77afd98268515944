/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import java.util.concurrent.CompletableFuture;

/** Carries the requests of remote consumers and their transactions to the leaders of other shards. */
public interface LinkTransport {
    /**
     * Passes a request to {@link RemoteEngine#receive} on the shard's leader, without blocking and at most once. The future
     * must complete within a few seconds.
     */
    CompletableFuture<byte[]> call(int shard, byte[] request);
}
