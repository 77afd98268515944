/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import java.util.concurrent.ThreadFactory;

/** Creates daemon threads that all have the same name. */
public record DaemonThreadFactory(String name) implements ThreadFactory {
    @Override
    public Thread newThread(Runnable task) {
        var thread = new Thread(task, name);
        thread.setDaemon(true);
        // A pool creates its threads on whichever thread submits a task, such as the JDK's shared timer. In an embedded
        // broker, that thread may have the application's loader, through which Artemis would not find its protocols.
        thread.setContextClassLoader(DaemonThreadFactory.class.getClassLoader());
        return thread;
    }
}
