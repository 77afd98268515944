/* SPDX-License-Identifier: Apache-2.0 */
/** Takes online backups of a replica's files, and creates the files of a new cluster from a backup. */
@NullMarked
package io.quorummq.replication.backup;

import org.jspecify.annotations.NullMarked;
