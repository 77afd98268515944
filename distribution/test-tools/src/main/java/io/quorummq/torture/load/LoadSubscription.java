/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * A subscription to the topic of the fault-injection test. The history records each expected
 * copy of a message under its own name, so a copy that never arrives counts as lost, and one that the filter should
 * have excluded counts as never sent.
 */
enum LoadSubscription {
    QUEUE_ALL(Kind.QUEUE, ""),
    QUEUE_RED(Kind.QUEUE, "red"),
    QUEUE_BLUE(Kind.QUEUE, "blue"),
    PUSH_ALL(Kind.PUSH, ""),
    PUSH_BLUE(Kind.PUSH, "blue"),
    /** A push subscription whose endpoint rejects all messages while faults are being injected. */
    PUSH_FAILING(Kind.PUSH, "red"),
    CORE_ALL(Kind.CORE, ""),
    CORE_RED(Kind.CORE, "red"),
    AMQP_ALL(Kind.AMQP, ""),
    AMQP_BLUE(Kind.AMQP, "blue");

    private static final char AFTER_LABEL = '@';

    private final Kind kind;
    private final String tag;

    /**
     * Creates a subscription.
     *
     * @param tag the tag of the messages that it receives, or an empty string for all messages
     */
    LoadSubscription(Kind kind, String tag) {
        this.kind = kind;
        this.tag = tag;
    }

    /** The kind of subscriber: a queue, an HTTP endpoint, or a durable JMS subscriber over core or AMQP. */
    enum Kind {
        QUEUE,
        PUSH,
        CORE,
        AMQP
    }

    /** Returns the subscriptions that receive messages with the given tags. */
    static List<LoadSubscription> matching(List<String> tags) {
        return Arrays.stream(values())
                .filter(each -> each.tag.isEmpty() || tags.contains(each.tag))
                .toList();
    }

    Kind kind() {
        return kind;
    }

    String tag() {
        return tag;
    }

    /** Returns the name used in reports. */
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the name of the target queue or of the durable subscription. */
    String targetName() {
        return LoadQueues.PREFIX + label();
    }

    /** Returns the name of this subscription's copy of a message, or of a producer's messages. */
    String copyOf(String name) {
        return label() + AFTER_LABEL + name;
    }
}
