/* SPDX-License-Identifier: Apache-2.0 */
/** Ships the committed log entries of all shards to an archive, from which backups and standby nodes are brought forward. */
@NullMarked
package io.quorummq.replication.archive;

import org.jspecify.annotations.NullMarked;
