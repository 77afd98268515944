/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import java.util.concurrent.ThreadFactory;

/** Creates daemon threads that all have the same name. */
public record DaemonThreadFactory(String name) implements ThreadFactory {
    @Override
    public Thread newThread(Runnable task) {
        var thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
