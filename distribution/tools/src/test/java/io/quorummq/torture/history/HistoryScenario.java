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
    final History history = new History(() -> nanos++);

    static Sent message(String name) {
        var position = Lives.Position.of(name).orElseThrow();
        return Sent.plain(position.producer(), position.sequence());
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
    void twice(String... names) {
        for (var name : names) {
            pull("x", name);
            delete("x", name);
            later(LONG);
            pull("y", name);
            delete("y", name);
        }
    }

    /** Pushes the messages to the client one after another, and then deletes all of them. */
    void take(String by, String... names) {
        for (var name : names) {
            push(by, name);
        }
        for (var name : List.of(names).stream().distinct().toList()) {
            delete(by, name);
        }
    }

    void later(Duration duration) {
        nanos += duration.toNanos();
    }

    void assertSound() {
        var verdict = history.verdict();
        assertThat(verdict.complaint()).as("complaint").startsWith("\n(");
        assertThat(verdict.isSound()).isTrue();
    }

    /** Asserts that only the given guarantee was violated, for exactly the given messages. */
    void assertBroken(Breach breach, String... beginnings) {
        var verdict = history.verdict();
        assertThat(verdict.breaches()).as(verdict.complaint()).containsOnlyKeys(breach);
        assertThat(verdict.stories(breach))
                .map(story -> story.substring(0, story.indexOf(": ")))
                .containsExactlyInAnyOrder(beginnings);
        assertThat(verdict.count(breach)).isEqualTo(beginnings.length);
    }
}
