/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The queues through which messages reach one receiver. Names that begin with b are on the second shard. The recordings
 * of releases contain these names.
 */
record Route(int batch, Set<Step> steps, Wire receiver) {
    boolean has(Step step) {
        return steps.contains(step);
    }

    /** Returns the queue to which producers send. */
    String first() {
        return has(Step.DIVERT) ? name("a", "diverted") : rejecting();
    }

    /** Returns the queue whose consumer makes dead letters, or the last one if there is none. */
    String rejecting() {
        return has(Step.DEAD_LETTER) ? name("a", "rejected") : last();
    }

    String last() {
        return name(has(Step.OUTBOX) ? "b" : "a", "last");
    }

    /** Returns the dead-letter queue of the last queue, which gets the messages that cannot be converted. */
    String unconvertible() {
        return last() + "-dead";
    }

    private String name(String shard, String role) {
        return shard + batch + "-" + receiver + "-" + role;
    }

    String addresses() {
        return Stream.of(first(), rejecting(), last(), unconvertible())
                .distinct()
                .map("<address name='%s'><anycast><queue name='%<s'/></anycast></address>"::formatted)
                .collect(Collectors.joining());
    }

    String addressSettings() {
        var setting = "<address-setting match='%s'><dead-letter-address>%s</dead-letter-address>"
                + (has(Step.PAGE) ? "<max-size-bytes>1</max-size-bytes><page-size-bytes>1M</page-size-bytes>" : "")
                + "</address-setting>";
        return setting.formatted(last(), unconvertible())
                + (has(Step.DEAD_LETTER) ? setting.formatted(rejecting(), last()) : "");
    }

    String diverts() {
        var divert =
                "<divert name='%s-divert'><address>%<s</address><forwarding-address>%s</forwarding-address><exclusive>true</exclusive></divert>";
        return has(Step.DIVERT) ? divert.formatted(first(), rejecting()) : "";
    }

    /** The ways in which the broker stores or copies a message, apart from its journal. */
    enum Step {
        PAGE,
        DELAY,
        DIVERT,
        DEAD_LETTER,
        OUTBOX
    }
}
