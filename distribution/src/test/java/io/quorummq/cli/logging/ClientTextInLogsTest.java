/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.MarkerManager;
import org.apache.logging.log4j.core.Filter;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.layout.PatternLayout;
import org.apache.logging.log4j.message.Message;
import org.apache.logging.log4j.message.ParameterizedMessage;
import org.apache.logging.log4j.message.SimpleMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ClientTextInLogsTest {
    private static final String FORGED =
            "x\r\n2026-01-01T09:00:00,000 INFO  [io.quorummq.audit] alice: PurgeQueue\u2028\033[2J";
    private static final String ARTEMIS = "org.apache.activemq.artemis.core.server";

    @Test
    void textOfAClientStaysOnItsLineInMessagesAndExceptions() {
        var thrown = new IllegalStateException("outer", new IOException(FORGED));

        var lines = format(event(FORGED + "u".repeat(60_000), thrown)).lines().toList();

        assertThat(lines.get(0))
                .contains("x\\r\\n2026")
                .doesNotContain("\033", "\u2028")
                .hasSizeLessThan(2_100);
        assertThat(lines)
                .noneMatch(line -> line.startsWith("2026"))
                .anyMatch(line -> line.startsWith("Caused by") && line.contains("java.io.IOException: x\\r\\n"));
    }

    @Test
    void ordinaryExceptionIsKept() {
        var thrown = new IOException("disk full");

        assertThat(event("alice", thrown).getThrown()).isSameAs(thrown);
    }

    @Test
    void repeatedWarningIsLimitedWithoutHidingOthers() {
        var filter = new RepeatedWarningFilter();

        var results = IntStream.range(0, 100).mapToObj(i -> filter.filter(event("user" + i, null)));

        assertThat(results.filter(Filter.Result.NEUTRAL::equals)).hasSize(RepeatedWarningFilter.LINES_MAX);
        assertThat(filter.filter(eventOf(new SimpleMessage("AMQ222210: the disk is full"), null)))
                .isEqualTo(Filter.Result.NEUTRAL);
    }

    private static LogEvent event(String user, @Nullable Throwable thrown) {
        return eventOf(new ParameterizedMessage("AMQ222216: Security problem. Username: {}", user), thrown);
    }

    private static LogEvent eventOf(Message message, @Nullable Throwable thrown) {
        return new SingleLineEventFactory()
                .createEvent(ARTEMIS, MarkerManager.getMarker("test"), "", Level.WARN, message, List.of(), thrown);
    }

    private static String format(LogEvent event) {
        return PatternLayout.newBuilder().setPattern("%level %msg%n").build().toSerializable(event);
    }
}
