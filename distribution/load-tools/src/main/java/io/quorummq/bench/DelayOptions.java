/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options of {@code bench} that configure the delivery delays of its messages. */
final class DelayOptions {
    private static final Duration AWAITED_MAX = Duration.ofDays(1);

    @Option(
            names = "--delay",
            paramLabel = "[NAME=]FROM..TO",
            description = "Delay of each message, chosen uniformly from the range, such as 500ms, 90s,"
                    + " 10m..1h or 1h..90d. Repeatable; with NAME, applies only to that target")
    private List<String> delays = new ArrayList<>();

    @Option(
            names = "--delay-from",
            paramLabel = "send|start",
            defaultValue = "send",
            description = "Reference time for delays: each message's send time, or the start of the round."
                    + " With start, all messages are due between FROM and TO after the start, however"
                    + " long sending takes (default: send)")
    private String countedFrom = "send";

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Random seed; runs with the same seed use the same delays (default: a new seed,"
                    + " shown in the report)")
    private @Nullable Long seed;

    /** Returns the seed for all rounds of a run. */
    long seed(long otherwise) {
        return seed == null ? otherwise : seed;
    }

    /** Throws {@code IllegalArgumentException} if a delay names an unknown target. */
    void check(List<BenchTarget> targets) {
        delays.forEach(text -> PerTargetOption.of(text).check("--delay", targets));
    }

    /**
     * Returns the delays for a target. Throws {@code IllegalArgumentException} if the target's protocol cannot express
     * them, or if they are too long for consumers to wait for.
     */
    DelayGenerator delays(BenchTarget target, BenchSettings settings, long runSeed) {
        var from = from();
        var unit = target.protocol() == BenchTarget.Protocol.CMQ ? Duration.ofSeconds(1) : Duration.ofMillis(1);
        var range = range(target);
        range.ifPresent(given -> {
            if (!isMultiple(given.from(), unit) || !isMultiple(given.to(), unit)) {
                throw new IllegalArgumentException("--delay=" + given + ", allowed for target " + target.name()
                        + ": whole seconds, as CMQ requires");
            }
            if (settings.mode() != BenchSettings.Mode.FILL && given.to().compareTo(AWAITED_MAX) > 0) {
                throw new IllegalArgumentException("--delay=" + given + ", allowed: up to " + AWAITED_MAX.toHours()
                        + "h when consumers wait for the messages; longer with --no-consume");
            }
        });
        return new DelayGenerator(range, from, unit, runSeed);
    }

    private Optional<DelayRange> range(BenchTarget target) {
        return PerTargetOption.value(delays, target).map(delay -> DelayRange.parse("--delay=" + delay, delay));
    }

    private DelayGenerator.DelayOrigin from() {
        try {
            return DelayGenerator.DelayOrigin.valueOf(countedFrom.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--delay-from=" + countedFrom + ", allowed: send, start", e);
        }
    }

    private static boolean isMultiple(Duration duration, Duration unit) {
        return unit.multipliedBy(duration.dividedBy(unit)).equals(duration);
    }
}
