/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import java.io.IOException;

/** Can stop a backup before any of its writes, for example to keep a disk from filling up. */
@FunctionalInterface
public interface WriteGuard {
    /** A guard that allows every write. */
    WriteGuard NONE = bytes -> {};

    /**
     * Is called before the given number of bytes is written, possibly from several threads.
     *
     * @throws IOException to make the write, and with it the backup, fail
     */
    void beforeWrite(int bytes) throws IOException;
}
