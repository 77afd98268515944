/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * For each protocol, how long no send was acknowledged while something was broken. A round is the time from one fault to
 * the end of the healing, or to the next fault; its silence is the longest time without an acknowledgement in it. One that
 * was on its way when the fault came does not count as service, as the time is counted from the fault.
 */
public final class Silences {
    private final LongSupplier nanoTime;
    private final Map<Protocol, Watch> watches = new EnumMap<>(Protocol.class);
    private final Map<String, Map<Protocol, List<Duration>>> silences = new TreeMap<>();
    private String fault = "";
    private long acknowledged;
    private long messages;

    /** No fault yet. */
    Silences(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        Arrays.stream(Protocol.values()).forEach(protocol -> watches.put(protocol, new Watch()));
    }

    /**
     * A send over this protocol was acknowledged.
     *
     * @param beganAt when the send began
     * @param sent how many messages it was
     */
    synchronized void acknowledged(Protocol protocol, long beganAt, int sent) {
        acknowledged++;
        messages += sent;
        watch(protocol).acknowledged(beganAt, nanoTime.getAsLong());
    }

    /** How many sends were acknowledged so far, over all protocols. */
    synchronized long acknowledged() {
        return acknowledged;
    }

    /** How many messages that was, each counted once, whatever subscriptions got it. */
    synchronized long messages() {
        return messages;
    }

    /** Ends the round that is on, if there is one, and begins that of the fault of this name. */
    synchronized void fault(String name) {
        settle();
        fault = name;
        var now = nanoTime.getAsLong();
        watches.values().forEach(watch -> watch.begin(now));
    }

    /** Ends the round that is on, if there is one. */
    synchronized void settle() {
        if (fault.isEmpty()) {
            return;
        }
        var now = nanoTime.getAsLong();
        var ofFault = silences.computeIfAbsent(fault, unused -> new EnumMap<>(Protocol.class));
        watches.forEach((protocol, watch) ->
                ofFault.computeIfAbsent(protocol, unused -> new ArrayList<>()).add(watch.longest(now)));
        fault = "";
    }

    /** Since the fault that is on: the longest that a send took, or that a protocol had none acknowledged. */
    public synchronized Duration longestWait() {
        var now = nanoTime.getAsLong();
        return watches.values().stream()
                .map(watch -> watch.longestWait(now))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** The protocols without an acknowledged send that began at that time or later. */
    synchronized List<Protocol> notServedSince(long time) {
        return watches.entrySet().stream()
                .filter(watch -> !watch.getValue().hasServedSince(time))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** What the rounds that have ended come to, by name of the fault and by protocol. */
    public synchronized List<Row> rows() {
        var rows = new ArrayList<Row>();
        silences.forEach(
                (name, protocols) -> protocols.forEach((protocol, all) -> rows.add(Row.of(name, protocol, all))));
        return rows;
    }

    /** {@link #rows} for people. */
    public String table() {
        var lines = new StringBuilder(line("fault", "protocol", "rounds", "median", "worst"));
        for (var row : rows()) {
            lines.append(line(
                    row.fault(),
                    row.protocol().label(),
                    Integer.toString(row.rounds()),
                    row.median().toMillis() + " ms",
                    row.worst().toMillis() + " ms"));
        }
        return lines.toString();
    }

    private static String line(String fault, String protocol, String rounds, String median, String worst) {
        return String.format(Locale.ROOT, "%-32s %-8s %6s %11s %11s%n", fault, protocol, rounds, median, worst);
    }

    private Watch watch(Protocol protocol) {
        var watch = watches.get(protocol);
        if (watch == null) {
            throw new IllegalStateException("protocol " + protocol + " is not tracked");
        }
        return watch;
    }

    /** The silences of one protocol after the faults of one name. */
    public record Row(String fault, Protocol protocol, int rounds, Duration median, Duration worst) {
        private static Row of(String fault, Protocol protocol, List<Duration> silences) {
            var sorted = silences.stream().sorted().toList();
            return new Row(
                    fault, protocol, sorted.size(), sorted.get(sorted.size() / 2), sorted.get(sorted.size() - 1));
        }
    }

    /** The acknowledgements over one protocol in the round that is on. */
    private static final class Watch {
        private boolean hasServed;
        private long servedAt;
        private long last;
        private long longest;
        private long slowest;

        void begin(long now) {
            last = now;
            longest = 0;
            slowest = 0;
        }

        void acknowledged(long beganAt, long now) {
            if (!hasServed || beganAt - servedAt > 0) {
                servedAt = beganAt;
                hasServed = true;
            }
            longest = Math.max(longest, now - last);
            slowest = Math.max(slowest, now - beganAt);
            last = now;
        }

        Duration longestWait(long now) {
            var silence = longest(now);
            return silence.toNanos() > slowest ? silence : Duration.ofNanos(slowest);
        }

        /** The silence that goes on counts too. */
        Duration longest(long now) {
            return Duration.ofNanos(Math.max(longest, now - last));
        }

        boolean hasServedSince(long time) {
            return hasServed && servedAt - time >= 0;
        }
    }
}
