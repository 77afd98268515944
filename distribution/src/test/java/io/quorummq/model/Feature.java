/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

/** The paths that the messages of a scenario can take. */
enum Feature {
    SHORT_DELAY(Kind.OPTION),
    LONG_DELAY(Kind.OPTION),
    DUPLICATE_ID(Kind.OPTION),
    ORDERED_GROUP(Kind.OPTION),

    /** The first messages are half messages, which are decided one step later. */
    HALF_MESSAGE(Kind.OPTION),

    /** The first messages are in an XA transaction, which is committed one step later. */
    PREPARED(Kind.OPTION),
    PAGING(Kind.OPTION),

    /** The first queue has room for one message, so that the others are rejected or wait in an outbox. */
    FULL_QUEUE(Kind.OPTION),

    /** The first queue has a {@code maxMsgSize} of 64 KB. */
    SIZE_LIMIT(Kind.OPTION),

    /** The scenario also tries invalid destinations and operations, which must fail and change nothing. */
    INVALID_CALLS(Kind.OPTION),

    /** A divert copies what reaches the last destination to a topic without subscribers, which must change nothing. */
    UNUSED_COPY(Kind.OPTION),

    DIVERT(Kind.ROUTE),
    TOPIC(Kind.ROUTE),
    EXPIRY(Kind.ROUTE),

    DEAD_LETTER(Kind.TRANSFER),
    MOVE(Kind.TRANSFER),

    REDRIVE(Kind.IN_QUEUE),
    SHORT_RELEASE(Kind.IN_QUEUE),
    LONG_RELEASE(Kind.IN_QUEUE),
    REPLAY(Kind.IN_QUEUE),

    SELECTOR(Kind.SUBSCRIBER),
    WILDCARD(Kind.SUBSCRIBER),
    NO_LOCAL(Kind.SUBSCRIBER),
    PUSH(Kind.SUBSCRIBER),

    /** The name has the acceptor's {@code anycastPrefix} or {@code multicastPrefix}. */
    PREFIXED_NAME(Kind.NAME),

    /** The name has the form {@code address::queue}. */
    QUALIFIED_NAME(Kind.NAME),

    /** The queue does not exist, and is not created automatically. */
    MISSING_TARGET(Kind.TARGET),
    DISABLED_TARGET(Kind.TARGET),
    FILTERED_TARGET(Kind.TARGET),

    /** The queue is full from the start, and has the policy {@code DROP}. */
    DROPPING_TARGET(Kind.TARGET),

    /** The queue is full from the start, and has the policy {@code FAIL}. */
    FULL_TARGET(Kind.TARGET),

    /** The broker creates the queue for the first dead letter or expired message. */
    AUTOMATIC_TARGET(Kind.TARGET),

    /** The producer sends to {@code address::queue}, but that queue belongs to another address. */
    WRONG_QUEUE_NAME(Kind.TARGET);

    /** How a feature moves messages. */
    enum Kind {
        /** It changes how they are sent or stored. */
        OPTION,

        /** The broker passes them to the next destination by itself. */
        ROUTE,

        /** A client makes the broker pass them to the next destination. */
        TRANSFER,

        /** A client takes them out of their queue, and they return to it. */
        IN_QUEUE,

        /** The last destination is a topic with such a subscriber. */
        SUBSCRIBER,

        /** The producer names the first destination in this way. */
        NAME,

        /** The last destination is a queue in this state, which decides their {@link Fate}. */
        TARGET
    }

    private final Kind kind;

    Feature(Kind kind) {
        this.kind = kind;
    }

    Kind kind() {
        return kind;
    }

    boolean leadsToNextDestination() {
        return kind == Kind.ROUTE || kind == Kind.TRANSFER;
    }

    boolean needsClient() {
        return kind == Kind.TRANSFER || kind == Kind.IN_QUEUE;
    }

    boolean isPartOfChain() {
        return leadsToNextDestination() || needsClient() || kind == Kind.SUBSCRIBER;
    }

    boolean takesMinutes() {
        return this == LONG_DELAY || this == LONG_RELEASE;
    }
}
