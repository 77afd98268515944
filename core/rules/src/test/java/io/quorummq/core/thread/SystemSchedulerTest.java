/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Property;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("Log4j drops an appender that is added while another thread is still configuring it")
final class SystemSchedulerTest {
    private final Map<Throwable, Level> logged = new ConcurrentHashMap<>();
    private final Logger logger = (Logger) LogManager.getLogger(BackgroundTasks.class);
    private final AbstractAppender appender = new AbstractAppender("delayed", null, null, true, Property.EMPTY_ARRAY) {
        @Override
        public void append(LogEvent event) {
            if (event.getThrown() != null) {
                logged.put(event.getThrown(), event.getLevel());
            }
        }
    };

    @BeforeEach
    void captureLog() {
        appender.start();
        logger.addAppender(appender);
        logger.setLevel(Level.ERROR);
    }

    @AfterEach
    void releaseLog() {
        logger.removeAppender(appender);
    }

    @Test
    void failureOfADelayedTaskIsLoggedAsAnErrorWithItsStackTrace() {
        var delayed = new SystemScheduler(Runnable::run).delayed(Duration.ZERO, Runnable::run);
        var exception = new IllegalStateException("expected by the test");
        var error = new LinkageError("expected by the test");

        delayed.execute(() -> {
            throw exception;
        });
        delayed.execute(() -> {
            throw error;
        });

        await().untilAsserted(() ->
                assertThat(logged).containsEntry(exception, Level.ERROR).containsEntry(error, Level.ERROR));
    }
}
