/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A base class with a history on a controlled clock, and the client operations and assertions that the history tests
 * share.
 */
abstract class HistoryScenario {
    static final Duration LEASE = Duration.ofSeconds(30);
    static final Duration LONG = Duration.ofMinutes(10);

    long nanos = -5;
    final ClientHistory history = new ClientHistory(() -> nanos++);

    static SendDescriptor message(String name) {
        var position = MessageHistories.MessagePosition.of(name).orElseThrow();
        return SendDescriptor.plain(position.producer(), position.sequence());
    }

    void send(String name) {
        history.sending(message(name));
        history.acknowledged(name);
    }

    void sendAll(String producer, int from, int until) {
        IntStream.range(from, until).forEach(sequence -> send(producer + "-" + sequence));
    }

    void pull(String by, String name) {
        receive(by, name, LEASE);
    }

    void push(String by, String name) {
        receive(by, name, null);
    }

    void receive(String by, String name, @Nullable Duration lease) {
        history.received(by, name, history.now(), lease);
    }

    void delete(String by, String... names) {
        history.deleting(by, List.of(names));
        history.deleted(by, List.of(names));
    }

    /** Receives and deletes each message, and then does so a second time. */
    void consumeTwice(String... names) {
        for (var name : names) {
            pull("x", name);
            delete("x", name);
            advanceClock(LONG);
            pull("y", name);
            delete("y", name);
        }
    }

    /** Pushes the messages to the client one after another, and then deletes all of them. */
    void pushAndDelete(String by, String... names) {
        for (var name : names) {
            push(by, name);
        }
        for (var name : List.of(names).stream().distinct().toList()) {
            delete(by, name);
        }
    }

    void advanceClock(Duration duration) {
        nanos += duration.toNanos();
    }

    void assertValid() {
        var verdict = history.check();
        assertThat(verdict.describeViolations()).as("complaint").startsWith("\n(");
        assertThat(verdict.isValid()).isTrue();
    }

    /** Asserts that only the given guarantee was violated, for exactly the given messages. */
    void assertViolated(GuaranteeViolation breach, String... beginnings) {
        var verdict = history.check();
        assertThat(verdict.breaches()).as(verdict.describeViolations()).containsOnlyKeys(breach);
        assertThat(verdict.stories(breach))
                .map(story -> story.substring(0, story.indexOf(": ")))
                .containsExactlyInAnyOrder(beginnings);
        assertThat(verdict.count(breach)).isEqualTo(beginnings.length);
    }
}
