/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import jakarta.jms.JMSException;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Collects the settings that the broker names in its errors when it enforces a limit, so that the fault-injection test
 * can verify which limit rejected a client.
 */
final class ReportedLimits {
    private static final Pattern SETTING = Pattern.compile("([a-z]+-)+max\\b");
    private static final int CAUSES_MAX = 10;

    private final Set<String> settings = new TreeSet<>();

    /** Returns whether the error or one of its causes names one of the expected settings, and records that setting. */
    boolean record(JMSException error, Set<String> expected) {
        var named = Stream.<Throwable>iterate(error, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .flatMap(cause ->
                        SETTING.matcher(String.valueOf(cause.getMessage())).results())
                .map(MatchResult::group)
                .filter(expected::contains)
                .toList();
        settings.addAll(named);
        return !named.isEmpty();
    }

    @Override
    public String toString() {
        return String.join(", ", settings);
    }
}
