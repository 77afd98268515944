/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

/** The exit code and output of a QuorumMQ CLI command that was run for a test cluster. */
public record NodeCommandResult(int exitCode, String out, String err) {
    /** Returns whether the command succeeded. */
    public boolean isSuccess() {
        return exitCode == 0;
    }
}
