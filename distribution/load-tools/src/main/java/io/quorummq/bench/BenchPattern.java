/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** The route that each message of a benchmark takes, from its producer to the receive that is counted. */
enum BenchPattern {
    /** A consumer receives the message from the queue. */
    QUEUE,
    /** A consumer moves the message to a second queue in one transaction, and it is received from there. */
    TRANSACTED,
    /** A consumer replies to the temporary queue that the message names, and the reply is received. */
    REQUEST_REPLY,
    /** The message is published to a topic, and every consumer receives it through its own durable subscription. */
    TOPIC;

    /** Parses the value of {@code --pattern}. */
    static BenchPattern of(String text) {
        var allowed = Arrays.stream(values()).map(BenchPattern::toString).collect(Collectors.joining(", "));
        return Arrays.stream(values())
                .filter(pattern -> pattern.toString().equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("--pattern=" + text + ", allowed: " + allowed));
    }

    /** Throws {@code IllegalArgumentException} if this pattern cannot run with the given target and settings. */
    void check(BenchTarget target, BenchSettings settings, boolean isDelayed) {
        if (this == QUEUE) {
            return;
        }
        if (target.protocol() == BenchTarget.Protocol.CMQ) {
            throw new IllegalArgumentException(
                    "--pattern=" + this + " requires core or AMQP, which target " + target.name() + " does not use");
        }
        rejectIf(isDelayed, "--delay");
        rejectIf(settings.mode() == BenchSettings.Mode.FILL, "--no-consume");
        rejectIf(settings.queues().size() > 1, "more than one queue");
        rejectIf(this != TOPIC && settings.acknowledgeEvery() > 1, "--ack-every");
        rejectIf(this == REQUEST_REPLY && settings.mode() == BenchSettings.Mode.FILL_THEN_DRAIN, "--drain");
    }

    private void rejectIf(boolean isGiven, String option) {
        if (isGiven) {
            throw new IllegalArgumentException("--pattern=" + this + " cannot be combined with " + option);
        }
    }

    /** Returns how many copies of each message must be received. */
    int copies(BenchSettings settings) {
        return this == TOPIC ? settings.consumers() : 1;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
