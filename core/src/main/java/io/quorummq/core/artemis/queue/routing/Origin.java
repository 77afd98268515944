/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.routing;

import static io.quorummq.core.artemis.queue.routing.Origin.Action.DEAD_LETTER;
import static io.quorummq.core.artemis.queue.routing.Origin.Action.DROP;
import static io.quorummq.core.artemis.queue.routing.Origin.Action.REJECT;

import io.quorummq.core.queue.MessageEnd;

/**
 * Where a message that is being routed comes from, and the table of what happens if its target does not store it.
 *
 * <p>A message that {@linkplain Source#QUEUE leaves a queue} stays there unless some queue stores it or a copy of it. An
 * expired one first tries the dead-letter queue. Their rows therefore apply only if another copy was stored.
 *
 * <p>Listeners are no targets, so the table applies whether or not one would take the message.
 */
public enum Origin {
    // The columns: source; the target is missing, is disabled, filters the message out, is full and drops messages.

    /** A send over JMS, AMQP, STOMP or MQTT, including a will and the message of a bridge. */
    CLIENT(Source.PRODUCER, DEAD_LETTER, DROP, DROP, DROP),
    /** A send or publish over REST or the CMQ API. */
    HTTP(Source.PRODUCER, REJECT, REJECT, REJECT, DROP),
    /** A half message that is being committed. */
    HALF_MESSAGE(Source.PRODUCER, REJECT, REJECT, REJECT, REJECT),
    /** A client's send that another shard has confirmed. Placement must not change its result. */
    FORWARDED(CLIENT),
    /** Such a send that was confirmed with the promise that no filter drops it. It may have waited through an upgrade. */
    FORWARDED_BELOW_LEVEL_7(Source.PRODUCER, DEAD_LETTER, DEAD_LETTER, DEAD_LETTER, DROP),
    /** A message that core federation has fetched from another broker. */
    FEDERATION(Source.PRODUCER, DEAD_LETTER, DEAD_LETTER, DEAD_LETTER, DROP),
    /** The copy that a divert makes. */
    DIVERT(Source.BROKER, DEAD_LETTER, DROP, DROP, DROP),
    /** A topic's copy for a subscribed queue. */
    SUBSCRIPTION(Source.BROKER, DEAD_LETTER, DEAD_LETTER, DEAD_LETTER, DROP),
    /** A dead letter on its way to the dead-letter address. */
    DEAD_LETTERING(Source.QUEUE, DEAD_LETTER, DROP, DROP, DROP),
    /** An expired message on its way to the expiry address. */
    EXPIRY(Source.QUEUE, DEAD_LETTER, DROP, DROP, DROP),
    /** A dead letter that Artemis' management API returns to its address. */
    RETRY(Source.QUEUE, DEAD_LETTER, DEAD_LETTER, DROP, DEAD_LETTER),
    /** A message that an operator moves, redrives or puts into one queue, regardless of filters and diverts. */
    MOVE(Source.QUEUE, REJECT, REJECT, REJECT, REJECT),
    /** A notification, a check-back, a management reply, or what a mirror or a plugin routes. No drop is counted. */
    OTHER(Source.BROKER, DROP, DROP, DROP, DROP);

    /** Who had the message before. */
    public enum Source {
        PRODUCER,
        BROKER,
        QUEUE
    }

    enum Action {
        /** The caller of the router reports an error. */
        REJECT,
        /** The message becomes an undeliverable dead letter. */
        DEAD_LETTER,
        /** The message is counted as dropped, because the user has configured that. */
        DROP,
        /** Nothing is counted, because listeners were all that its topic had to serve. */
        NONE
    }

    private final Source source;
    private final Action ifMissing;
    private final Action ifDisabled;
    private final Action ifFiltered;
    private final Action ifFull;

    Origin(Source source, Action ifMissing, Action ifDisabled, Action ifFiltered, Action ifFull) {
        this.source = source;
        this.ifMissing = ifMissing;
        this.ifDisabled = ifDisabled;
        this.ifFiltered = ifFiltered;
        this.ifFull = ifFull;
    }

    Origin(Origin same) {
        this(same.source, same.ifMissing, same.ifDisabled, same.ifFiltered, same.ifFull);
    }

    public Source source() {
        return source;
    }

    /** A topic without a subscriber always drops. So does {@code purge-on-no-consumers}, unless the caller rejects. */
    Action actionFor(MessageEnd reason) {
        return switch (reason) {
            case NO_SUBSCRIBER -> DROP;
            case NO_CONSUMER -> ifDisabled == REJECT ? REJECT : DROP;
            case DISABLED -> ifDisabled;
            case FILTERED -> ifFiltered;
            case ADDRESS_FULL -> ifFull;
            default -> ifMissing;
        };
    }
}
