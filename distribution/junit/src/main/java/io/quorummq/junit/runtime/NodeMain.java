/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit.runtime;

import io.quorummq.Main;

/**
 * Runs the CLI in a process that exits when its parent process does, because a test that is killed cannot stop its
 * nodes.
 */
final class NodeMain {
    private NodeMain() {}

    public static void main(String[] args) {
        // Do not use the helper for background tasks here: its logger would be created before the command has
        // configured logging.
        var _ = ProcessHandle.current()
                .parent()
                .map(test -> test.onExit().thenRun(() -> Runtime.getRuntime().halt(1)));
        Main.main(args);
    }
}
