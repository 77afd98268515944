/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Stores one replica's data as plain files, which are updated from a log, checksummed, and recovered after a crash.
 * This package depends on neither Raft nor Artemis.
 */
@NullMarked
package io.quorummq.replication.store;

import org.jspecify.annotations.NullMarked;
