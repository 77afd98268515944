/* SPDX-License-Identifier: Apache-2.0 */
/** Writes backups on a schedule, verifies them, and deletes the old ones. */
@NullMarked
package io.quorummq.node.backup;

import org.jspecify.annotations.NullMarked;
