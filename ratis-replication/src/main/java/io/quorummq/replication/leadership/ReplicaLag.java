/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import java.util.UUID;

/**
 * How far a follower is behind the leader's log.
 *
 * @param bytes the size of the entries that it has not acknowledged, accurate to within a few entries
 * @param silenceMillis the time since its last response
 */
public record ReplicaLag(UUID member, String label, long entries, long bytes, long silenceMillis) {}
