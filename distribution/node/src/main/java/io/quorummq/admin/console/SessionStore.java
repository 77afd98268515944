/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Stores console sessions so that all nodes can look them up. The returned futures may complete on any thread, which
 * callers must not block.
 */
public interface SessionStore {
    /** Stores a session. The future completes once the session can be looked up. */
    CompletableFuture<Void> begin(ConsoleSession session);

    /**
     * Looks up a session, which may have expired. The future fails if it cannot be determined whether the session
     * exists.
     */
    CompletableFuture<Optional<ConsoleSession>> find(String id);

    /** Ends a session. If the future fails, the session may still be valid. */
    CompletableFuture<Void> end(String id);
}
