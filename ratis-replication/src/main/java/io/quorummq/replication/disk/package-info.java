/* SPDX-License-Identifier: Apache-2.0 */
/** Handles a node's disk filling up, and the recovery when space is available again. */
@NullMarked
package io.quorummq.replication.disk;

import org.jspecify.annotations.NullMarked;
