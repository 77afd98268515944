/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Thrown when the Raft log is corrupt before its tail. Acknowledged entries may be damaged, so this node must not
 * participate in the cluster.
 */
public final class CorruptLogException extends IOException {
    private static final long serialVersionUID = 1L;

    CorruptLogException(Path file, long offset, String damage) {
        super("the Raft log is corrupt: " + file + " at offset " + offset + ": " + damage
                + ". This node will not start, because it must not vote with a damaged log. A single node needs a restore from a backup. In a cluster, replace it"
                + " with: quorummq cluster replace");
    }
}
