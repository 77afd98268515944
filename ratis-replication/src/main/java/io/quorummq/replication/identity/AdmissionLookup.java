/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.identity;

import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Looks up on the leader which nodes may join the cluster. An implementation must confirm its leadership after the
 * request arrives. An admission that was already taken must never be reported as open again, or a member that lost its
 * data would vote a second time under its old UUID.
 */
public interface AdmissionLookup {
    CompletableFuture<AdmissionResult> find(String label);

    /** The result of looking up a node's admission. */
    sealed interface AdmissionResult {
        /** The node is to join as the given member. */
        record Open(UUID member) implements AdmissionResult {}

        /** No admission was requested for the node, or the admitted node has already joined. */
        record None() implements AdmissionResult {}

        /** This node is not the leader and therefore cannot tell. */
        record Unknown() implements AdmissionResult {}
    }
}
