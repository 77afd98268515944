/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Terminates the process when continuing could lose or fabricate data. The last line of the log gives the reason. */
public interface HaltHandler {
    /** The exit code used when the Raft log or the vote could not be written, or a failure closed the log. */
    int LOG_FAILED = 71;

    /** The exit code used when a committed entry could not be applied to the files. */
    int APPLY_FAILED = 72;

    /** Halts the process. This does not return in production; test implementations record the call and return. */
    void halt(int exitCode, String reason, @Nullable Throwable cause);

    /**
     * Returns an implementation that logs the reason and terminates the process immediately. Shutdown hooks are
     * skipped, because they could write data.
     */
    static HaltHandler process() {
        Logger log = LoggerFactory.getLogger(HaltHandler.class);
        return (exitCode, reason, cause) -> {
            log.error("Halting with exit code {}: {}", exitCode, reason, cause);
            Runtime.getRuntime().halt(exitCode);
        };
    }
}
