/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.standby;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What the clients of two sites have been told, and the check of it. A confirmed message must be received, and never
 * again after its deletion was confirmed. The only excuse is a confirmation that a forced promotion has declared lost.
 * Thread-safe.
 */
final class SiteHistory {
    private static final int SHOWN_MAX = 10;

    private final Map<String, Confirmation> outstanding = new HashMap<>();
    private final Map<String, Confirmation> deleted = new HashMap<>();
    private final Map<String, Confirmation> repeated = new HashMap<>();
    private final Set<String> received = new HashSet<>();
    private final List<Loss> losses = new ArrayList<>();
    private long confirmed;
    private long excused;

    /** The node that confirmed something, and when the client learned of it. */
    record Confirmation(String node, Instant time) {}

    /** The nodes of a replaced primary, and the period in which their confirmations are void. */
    record Loss(Set<String> nodes, Instant after, Instant until) {
        boolean covers(Confirmation confirmation) {
            return nodes.contains(confirmation.node())
                    && confirmation.time().isAfter(after)
                    && confirmation.time().isBefore(until);
        }
    }

    synchronized void sent(String body, Confirmation confirmation) {
        confirmed++;
        if (!received.contains(body)) {
            outstanding.put(body, confirmation);
        }
    }

    synchronized void received(String body, Instant requested) {
        received.add(body);
        outstanding.remove(body);
        var deletion = deleted.get(body);
        if (deletion != null && deletion.time().isBefore(requested)) {
            repeated.put(body, deletion);
        }
    }

    synchronized void deleted(String body, Confirmation confirmation) {
        deleted.put(body, confirmation);
    }

    synchronized void declare(Loss loss) {
        losses.add(loss);
    }

    private boolean isExcused(Confirmation confirmation) {
        return losses.stream().anyMatch(loss -> loss.covers(confirmation));
    }

    /** Returns whether a message that was confirmed before the time is still to be received. */
    synchronized boolean awaitsAnyFromBefore(Instant time) {
        return outstanding.values().stream().anyMatch(sent -> sent.time().isBefore(time) && !isExcused(sent));
    }

    /** Describes the violations among the messages that were confirmed before the time, and forgets those messages. */
    synchronized List<String> check(Instant time) {
        var violations = new ArrayList<String>();
        for (var sent = outstanding.entrySet().iterator(); sent.hasNext(); ) {
            var message = sent.next();
            if (message.getValue().time().isBefore(time)) {
                if (isExcused(message.getValue())) {
                    excused++;
                } else {
                    violations.add("lost: " + message.getKey() + ", " + message.getValue());
                }
                sent.remove();
            }
        }
        repeated.forEach((body, deletion) -> {
            if (!isExcused(deletion)) {
                violations.add("received after its deletion: " + body + ", " + deletion);
            }
        });
        repeated.clear();
        return violations.size() <= SHOWN_MAX
                ? violations
                : Stream.concat(
                                violations.stream().limit(SHOWN_MAX),
                                Stream.of("and " + (violations.size() - SHOWN_MAX) + " more"))
                        .toList();
    }

    @Override
    public synchronized String toString() {
        return "%d messages confirmed, %d of them not received after %d forced promotions had declared them lost"
                .formatted(confirmed, excused, losses.size());
    }
}
