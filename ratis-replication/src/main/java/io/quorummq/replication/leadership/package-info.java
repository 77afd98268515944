/* SPDX-License-Identifier: Apache-2.0 */
/** Manages a node's leadership: how it starts and ends, and the single log writer that is fenced when it ends. */
@NullMarked
package io.quorummq.replication.leadership;

import org.jspecify.annotations.NullMarked;
