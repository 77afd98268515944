/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit.runtime;

import org.jspecify.annotations.Nullable;

/**
 * Makes the broker's class loader the context class loader of a test's thread for the duration of a call. Libraries
 * find their plugins through it, and the threads that they start inherit it.
 */
final class ContextClassLoader {
    private final @Nullable ClassLoader previous = Thread.currentThread().getContextClassLoader();

    private ContextClassLoader() {}

    /** Runs the action with the broker's class loader. */
    static void run(Runnable action) {
        var context = enter();
        try {
            action.run();
        } finally {
            context.restore();
        }
    }

    /** Switches to the broker's class loader until {@link #restore} is called. */
    static ContextClassLoader enter() {
        var context = new ContextClassLoader();
        Thread.currentThread().setContextClassLoader(ContextClassLoader.class.getClassLoader());
        return context;
    }

    void restore() {
        Thread.currentThread().setContextClassLoader(previous);
    }
}
