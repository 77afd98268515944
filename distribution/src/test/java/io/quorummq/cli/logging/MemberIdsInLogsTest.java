/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.identity.Member;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.MarkerManager;
import org.apache.logging.log4j.core.Filter;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.layout.PatternLayout;
import org.apache.logging.log4j.message.SimpleMessage;
import org.apache.ratis.protocol.exceptions.AlreadyClosedException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the log does not have the IDs with which a local user could pose as a member of a group. */
final class MemberIdsInLogsTest {
    private static final String ID = "0a1b2c3d-1111-2222-3333-444455556666";
    private static final String RATIS = "org.apache.ratis.server.RaftServer$Division";
    private static final String ARTEMIS = "org.apache.activemq.artemis.core.server";

    @ParameterizedTest
    @ValueSource(
            strings = {
                RATIS,
                "io.quorummq.replication.identity.MemberFormation",
                "io.quorummq.replication.leadership.LeaderRole",
                "io.quorummq.control.membership.JoinCoordinator"
            })
    void loggersOfRaftShowOnlyTheBeginningOfAnId(String logger) {
        var thrown = new IllegalStateException("outer", new IOException(ID + " is closed"));

        assertThat(format(event(logger, "from " + ID + "->" + ID, thrown)))
                .contains("from 0a1b2c3d->0a1b2c3d", "0a1b2c3d is closed")
                .doesNotContain(ID);
    }

    @Test
    void otherLoggersDoNotQuoteAnId() {
        var closed = new AlreadyClosedException(ID + " is closed");
        var member = new Member(UUID.fromString(ID), "n1", "127.0.0.1", 9876);

        for (var text : List.of(
                "failed: " + closed, "AMQ222199: Thread dump:\n\"" + ID + "@group-444455556666\"", "moved " + member)) {
            assertThat(format(event(ARTEMIS, text, new IOException("outer", closed))))
                    .doesNotContain(ID);
        }
    }

    @Test
    void threadNameHasOnlyTheBeginningOfAnId() {
        var line = CompletableFuture.supplyAsync(
                () -> format(event(ARTEMIS, "started", null)),
                task -> new Thread(task, ID + "-server-thread1").start());

        assertThat(line.join()).startsWith("[0a1b2c3d-server-thread1] started");
    }

    @Test
    void namesOfQueuesAndFilesStayWhole() {
        assertThat(format(event(ARTEMIS, "queue " + ID, null))).contains(ID);
        assertThat(format(event(RATIS, "cannot read raft/" + ID + "/current", null)))
                .contains(ID);
    }

    @Test
    void errorAboutAClosedServerIsStillSuppressed() {
        var closing = new IOException(new ServerNotReadyException(ID + "@group-444455556666 is closing"));

        assertThat(new ServerNotReadyLogFilter().filter(event(RATIS, "failed", closing)))
                .isEqualTo(Filter.Result.DENY);
    }

    private static LogEvent event(String logger, String text, @Nullable Throwable thrown) {
        var marker = MarkerManager.getMarker("test");
        return new SingleLineEventFactory()
                .createEvent(logger, marker, "", Level.WARN, new SimpleMessage(text), List.of(), thrown);
    }

    private static String format(LogEvent event) {
        return PatternLayout.newBuilder().setPattern("[%t] %msg%n").build().toSerializable(event);
    }
}
