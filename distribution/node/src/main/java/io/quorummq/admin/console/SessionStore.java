/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Where all nodes find the sessions. Futures complete on any thread, which must not be kept. */
public interface SessionStore {
    /** Completes when it can be found. */
    CompletableFuture<Void> begin(Session session);

    /** May answer one whose time is over; fails when nobody can tell. */
    CompletableFuture<Optional<Session>> find(String id);

    /** Fails when it may still be valid. */
    CompletableFuture<Void> end(String id);
}
