/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import picocli.CommandLine.Option;

/** The command-line options of {@code bench} for publishing to a topic instead of sending to a queue. */
final class TopicOptions {
    private static final int SUBSCRIPTIONS_MAX = 500;

    @Option(
            names = "--subscriptions",
            paramLabel = "[NAME=]N",
            description = "CMQ only, with --no-consume: publish to a topic with N subscriptions, each of"
                    + " which delivers to a queue. All of these are deleted afterward. Repeatable; with"
                    + " NAME, applies only to that target")
    private List<String> subscriptions = new ArrayList<>();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            defaultValue = "quorummq-bench",
            description = "Topic to create for --subscriptions; it must not exist yet (default: quorummq-bench)")
    private String topic = "";

    /** Throws {@code IllegalArgumentException} if these options cannot be used with the given targets and settings. */
    void check(List<BenchTarget> targets, BenchSettings settings) {
        subscriptions.forEach(text -> PerTargetOption.of(text).check("--subscriptions", targets));
        for (var target : targets) {
            if (subscriptions(target).isEmpty()) {
                continue;
            }
            if (target.protocol() != BenchTarget.Protocol.CMQ) {
                throw new IllegalArgumentException("--subscriptions requires CMQ, which target " + target.name()
                        + " does not use; for JMS, use --pattern=topic");
            }
            if (settings.mode() != BenchSettings.Mode.FILL) {
                throw new IllegalArgumentException("--subscriptions requires --no-consume");
            }
        }
    }

    /** Returns the number of topic subscriptions for the given target, or empty if its messages are sent to a queue. */
    OptionalInt subscriptions(BenchTarget target) {
        return PerTargetOption.value(subscriptions, target)
                .map(TopicOptions::number)
                .map(OptionalInt::of)
                .orElseGet(OptionalInt::empty);
    }

    private static int number(String text) {
        try {
            var number = Integer.parseInt(text);
            if (number >= 1 && number <= SUBSCRIPTIONS_MAX) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Rejected below.
        }
        throw new IllegalArgumentException("--subscriptions=" + text + ", allowed: 1 to " + SUBSCRIPTIONS_MAX);
    }

    String topic() {
        return topic;
    }
}
