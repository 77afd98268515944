/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import java.io.IOException;

/** The signals that suspend a process without warning, while time continues to pass, and that resume it. */
public enum ProcessSignal {
    STOP,
    CONT;

    public void sendTo(long pid) throws IOException {
        SystemCommand.run("sh", "-c", "kill -" + name() + " " + pid);
    }
}
