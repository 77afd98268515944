/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A value of a {@code bench} option that applies either to one target broker, written {@code NAME=VALUE}, or to all
 * targets.
 */
record PerTargetOption(Optional<String> target, String value) {
    private static final Pattern NAMED = Pattern.compile("([A-Za-z0-9._-]+)=(.+)");

    static PerTargetOption of(String text) {
        var named = NAMED.matcher(text);
        return named.matches()
                ? new PerTargetOption(Optional.of(named.group(1)), named.group(2))
                : new PerTargetOption(Optional.empty(), text);
    }

    /**
     * Returns the value for the given target, if any. A value that names the target takes precedence over one for all
     * targets.
     */
    static Optional<String> value(List<String> texts, BenchTarget target) {
        return texts.stream()
                .map(PerTargetOption::of)
                .filter(value -> value.isFor(target))
                .max(Comparator.comparing(value -> value.target().isPresent()))
                .map(PerTargetOption::value);
    }

    boolean isFor(BenchTarget other) {
        return target.isEmpty() || target.get().equals(other.name());
    }

    /** Rejects a name that matches no target, because the value would otherwise be silently ignored. */
    void check(String option, List<BenchTarget> targets) {
        if (targets.stream().noneMatch(this::isFor)) {
            var names = targets.stream().map(BenchTarget::name).toList();
            throw new IllegalArgumentException("unknown benchmark target in " + option + "=" + target.orElse("") + "="
                    + value + ", allowed: the name of a target: " + String.join(", ", names));
        }
    }
}
