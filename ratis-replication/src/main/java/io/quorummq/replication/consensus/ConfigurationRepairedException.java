/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import java.io.IOException;

/** Aborts the start of a Raft server whose stored configuration has just been repaired. The next start succeeds. */
final class ConfigurationRepairedException extends IOException {
    private static final long serialVersionUID = 1;

    ConfigurationRepairedException(String shard) {
        super("shard " + shard + ": the stored Raft configuration was repaired; the Raft server will be restarted");
    }
}
