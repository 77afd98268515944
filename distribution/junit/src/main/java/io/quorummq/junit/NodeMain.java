/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import io.quorummq.Main;

/** The command line, in a process that ends with the one that started it: a test that is killed cannot stop its nodes. */
final class NodeMain {
    private NodeMain() {}

    public static void main(String[] args) {
        // not by Unattended, whose logger would be made before the command has chosen the log
        var unused = ProcessHandle.current()
                .parent()
                .map(test -> test.onExit().thenRun(() -> Runtime.getRuntime().halt(1)));
        Main.main(args);
    }
}
