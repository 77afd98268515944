/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

/**
 * A hash of the file names, ids, lengths, checksums and all other state at one log entry. It is equal on all replicas
 * that hold the same data.
 */
public record TableHash(LogPosition position, String sha256) {}
