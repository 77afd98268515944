/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.routing;

import io.quorummq.core.artemis.gateway.Route;
import io.quorummq.replication.identity.Member;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The checks of a leader's relay port. Their futures complete normally within a few seconds. */
interface RelayChecks {
    /** Asks the leader for its relay port, and authenticates there. */
    CompletableFuture<RelayCheck> check(Member leader);

    /**
     * Returns the problem if the leader responds on its peer port, but the packets to its relay port are dropped. This is cheap
     * enough to be called every second.
     */
    CompletableFuture<Optional<String>> checkBlocked(Member leader, Route.Relay relay);
}
