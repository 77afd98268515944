/* SPDX-License-Identifier: Apache-2.0 */
/** Writes a consistent backup of all shards. */
@NullMarked
package io.quorummq.control.backup;

import org.jspecify.annotations.NullMarked;
