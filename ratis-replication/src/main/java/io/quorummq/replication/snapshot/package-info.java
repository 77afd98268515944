/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Implements snapshot transfers, in which one replica, the target, copies the files of another, the source, and the
 * source retains its log in the meantime.
 */
@NullMarked
package io.quorummq.replication.snapshot;

import org.jspecify.annotations.NullMarked;
