/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.activemq.artemis.core.io.IOCallback;
import org.junit.jupiter.api.Test;

/** Tests that storage callbacks are notified without holding a lock that the callback may need. */
final class CompletionContextTest {
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final List<String> told = new ArrayList<>();

    @Test
    void failureIsReportedOnExecutorWithoutContextLock() {
        var context = new CompletionContext(tasks::add);
        context.storeLineUp();
        context.executeOnCompletion(recordingCallback(context));

        context.onError(6, "the leadership is over");

        assertThat(told).isEmpty();
        tasks.remove().run();
        assertThat(told).containsExactly("failed: the leadership is over");
    }

    @Test
    void callbackRegisteredAfterFailureIsNotified() {
        var context = new CompletionContext(tasks::add);
        context.onError(6, "the leadership is over");

        context.executeOnCompletion(recordingCallback(context));

        tasks.remove().run();
        assertThat(told).containsExactly("failed: the leadership is over");
    }

    @Test
    void successIsReportedNormally() {
        var context = new CompletionContext(tasks::add);
        context.storeLineUp();
        context.executeOnCompletion(recordingCallback(context));

        context.done();
        tasks.remove().run();
        context.executeOnCompletion(recordingCallback(context));

        assertThat(told).containsExactly("done", "done");
    }

    @Test
    void failureIsReportedEvenWhenExecutorRejectsTasks() {
        Executor ended = task -> {
            throw new RejectedExecutionException("shut down");
        };
        var context = new CompletionContext(ended);
        context.storeLineUp();
        context.executeOnCompletion(new IOCallback() {
            @Override
            public void done() {
                told.add("done");
            }

            @Override
            public void onError(int code, String message) {
                told.add("failed: " + message);
            }
        });

        context.onError(6, "the leadership is over");

        assertThat(told).containsExactly("failed: the leadership is over");
    }

    private IOCallback recordingCallback(CompletionContext context) {
        return new IOCallback() {
            @Override
            public void done() {
                told.add("done");
            }

            @Override
            public void onError(int code, String message) {
                assertThat(Thread.holdsLock(context)).isFalse();
                told.add("failed: " + message);
            }
        };
    }
}
