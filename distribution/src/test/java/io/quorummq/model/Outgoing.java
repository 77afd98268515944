/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * A message that a scenario sends.
 *
 * @param number counts the messages of the scenario, and is the beginning of the body
 */
record Outgoing(Scenario scenario, int number, int bytes) {
    static final String GROUP = "group";
    static final Duration SHORT_DELAY = Duration.ofSeconds(3);

    /** A delay above two minutes uses the buckets even if memory is free. */
    static final Duration LONG_DELAY = Duration.ofSeconds(125);

    /** Returns a body in ASCII in which a lost or misplaced part shows. */
    String body() {
        var body = new StringBuilder(bytes + 20).append(number);
        while (body.length() < bytes) {
            body.append(':').append(body.length()).append("-".repeat(50));
        }
        return body.substring(0, bytes);
    }

    Map<String, String> properties() {
        return scenario.sender().sendsProperties()
                ? Map.of("number", Integer.toString(number), "color", isRed() ? "red" : "green")
                : Map.of();
    }

    /** Returns whether the selector of a subscriber matches. */
    boolean isRed() {
        return number % 3 != 1;
    }

    Duration delay() {
        return scenario.has(Feature.LONG_DELAY)
                ? LONG_DELAY
                : scenario.has(Feature.SHORT_DELAY) ? SHORT_DELAY : Duration.ZERO;
    }

    Duration timeToLive() {
        return Duration.ofSeconds(scenario.has(Feature.EXPIRY) ? 2 : 0);
    }

    Optional<String> group() {
        return Optional.of(GROUP).filter(any -> scenario.has(Feature.ORDERED_GROUP));
    }

    Optional<String> duplicateId() {
        return Optional.of("id-" + number).filter(any -> scenario.has(Feature.DUPLICATE_ID));
    }

    boolean isBinary() {
        return scenario.has(Scenario.Flag.BINARY);
    }

    boolean isPersistent() {
        return !scenario.has(Scenario.Flag.NON_PERSISTENT);
    }

    Received asReceived() {
        return Received.of(body(), properties()::get);
    }
}
