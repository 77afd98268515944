/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Combines futures. */
public final class Futures {
    private Futures() {}

    /** Returns the results in the order of the futures, once all have completed. Fails if any of them has failed. */
    public static <T> CompletableFuture<List<T>> allOf(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }
}
