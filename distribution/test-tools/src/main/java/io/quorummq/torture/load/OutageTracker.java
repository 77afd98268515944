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
 * Measures, for each protocol, how long no send was acknowledged during a fault that the fault-injection test
 * injects. A round lasts from a fault until recovery or the next fault, and its outage is
 * the longest period without an acknowledgment. Time is measured from the fault, and an acknowledgment that was already
 * in flight then does not count as availability.
 */
public final class OutageTracker {
    private final LongSupplier nanoTime;
    private final Map<LoadProtocol, ProtocolOutageWatch> watches = new EnumMap<>(LoadProtocol.class);
    private final Map<String, Map<LoadProtocol, List<Duration>>> outages = new TreeMap<>();
    private String fault = "";
    private long acknowledged;
    private long messages;

    /** Creates a tracker with no fault in progress. */
    OutageTracker(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        Arrays.stream(LoadProtocol.values()).forEach(protocol -> watches.put(protocol, new ProtocolOutageWatch()));
    }

    /**
     * Records an acknowledged send over the given protocol.
     *
     * @param beganAt the time at which the send began
     * @param sent the number of messages in the send
     */
    synchronized void acknowledged(LoadProtocol protocol, long beganAt, int sent) {
        acknowledged++;
        messages += sent;
        watch(protocol).acknowledged(beganAt, nanoTime.getAsLong());
    }

    /** Returns the number of sends acknowledged so far, across all protocols. */
    synchronized long acknowledged() {
        return acknowledged;
    }

    /**
     * Returns the number of acknowledged messages, counting each once regardless of how many subscriptions received it.
     */
    synchronized long messages() {
        return messages;
    }

    /** Ends the current round, if any, and begins a round for the named fault. */
    synchronized void beginRound(String name) {
        endRound();
        fault = name;
        var now = nanoTime.getAsLong();
        watches.values().forEach(watch -> watch.begin(now));
    }

    /** Ends the current round, if any. */
    synchronized void endRound() {
        if (fault.isEmpty()) {
            return;
        }
        var now = nanoTime.getAsLong();
        var ofFault = outages.computeIfAbsent(fault, _ -> new EnumMap<>(LoadProtocol.class));
        watches.forEach((protocol, watch) ->
                ofFault.computeIfAbsent(protocol, _ -> new ArrayList<>()).add(watch.longest(now)));
        fault = "";
    }

    /**
     * Returns the longest send, or the longest time for which a protocol had no acknowledgment, since the current fault
     * began.
     */
    public synchronized Duration longestWait() {
        var now = nanoTime.getAsLong();
        return watches.values().stream()
                .map(watch -> watch.longestWait(now))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Returns the protocols without an acknowledged send that began at or after the given time. */
    synchronized List<LoadProtocol> notServedSince(long time) {
        return watches.entrySet().stream()
                .filter(watch -> !watch.getValue().hasServedSince(time))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the statistics of the completed rounds, by fault name and protocol. */
    public List<OutageStats> rows() {
        return rowsOf(List.of(this));
    }

    /** Returns the statistics of the completed rounds of all given trackers together. */
    public static List<OutageStats> rowsOf(List<OutageTracker> trackers) {
        var outages = new TreeMap<String, Map<LoadProtocol, List<Duration>>>();
        trackers.forEach(tracker -> tracker.addTo(outages));
        var rows = new ArrayList<OutageStats>();
        outages.forEach((name, protocols) ->
                protocols.forEach((protocol, all) -> rows.add(OutageStats.of(name, protocol, all))));
        return rows;
    }

    private synchronized void addTo(Map<String, Map<LoadProtocol, List<Duration>>> all) {
        outages.forEach((name, protocols) -> protocols.forEach(
                (protocol, rounds) -> all.computeIfAbsent(name, _ -> new EnumMap<>(LoadProtocol.class))
                        .computeIfAbsent(protocol, _ -> new ArrayList<>())
                        .addAll(rounds)));
    }

    /** Formats {@link #rows} as a human-readable table. */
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

    private ProtocolOutageWatch watch(LoadProtocol protocol) {
        var watch = watches.get(protocol);
        if (watch == null) {
            throw new IllegalStateException(
                    "protocol " + protocol + " is not tracked for outages, which is a bug in the load generator");
        }
        return watch;
    }

    /** The outage statistics of one protocol for one kind of fault. */
    public record OutageStats(String fault, LoadProtocol protocol, int rounds, Duration median, Duration worst) {
        private static OutageStats of(String fault, LoadProtocol protocol, List<Duration> outages) {
            var sorted = outages.stream().sorted().toList();
            return new OutageStats(fault, protocol, sorted.size(), sorted.get(sorted.size() / 2), sorted.getLast());
        }
    }

    /** Tracks the acknowledgments of one protocol in the current round. */
    private static final class ProtocolOutageWatch {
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

        /** Returns the longest outage, including one that is still ongoing. */
        Duration longest(long now) {
            return Duration.ofNanos(Math.max(longest, now - last));
        }

        boolean hasServedSince(long time) {
            return hasServed && servedAt - time >= 0;
        }
    }
}
