/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests that the broker's threads do not depend on the thread that happens to create them. */
final class ThreadsTest {
    @Test
    void threadDoesNotInheritAForeignContextClassLoader() {
        var creator = Thread.currentThread();
        var previous = creator.getContextClassLoader();
        creator.setContextClassLoader(ClassLoader.getPlatformClassLoader());
        try {
            var thread = Threads.factory("worker").newThread(() -> {});

            assertThat(thread.getContextClassLoader()).isSameAs(Threads.class.getClassLoader());
        } finally {
            creator.setContextClassLoader(previous);
        }
    }
}
