/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import static io.quorummq.core.artemis.queue.send.SendPath.Step.ADDRESS_BLOCKED;
import static io.quorummq.core.artemis.queue.send.SendPath.Step.ADDRESS_DROPPING;
import static io.quorummq.core.artemis.queue.send.SendPath.Step.BODY_SIZE;
import static io.quorummq.core.artemis.queue.send.SendPath.Step.DELAY_MEMORY;
import static io.quorummq.core.artemis.queue.send.SendPath.Step.DISK;
import static io.quorummq.core.artemis.queue.send.SendPath.Step.MEMORY_ALARM;
import static io.quorummq.core.artemis.queue.send.SendPath.Step.QUEUE_DELAYS;
import static io.quorummq.core.artemis.queue.send.SendPath.Step.QUEUE_LENGTH;
import static io.quorummq.core.artemis.queue.send.SendPath.Step.QUEUE_OPEN;
import static io.quorummq.core.artemis.queue.send.SendPath.Step.RATE;
import static io.quorummq.core.artemis.queue.send.SendPath.Step.TENANT_DELAYS;

import java.util.List;

/**
 * Lists the steps that the {@link SendPolicy} runs for each way in which a message can enter the broker. The order is
 * visible to clients: if several limits are reached, the first step determines the error.
 */
public final class SendPath {
    /** A send to which no limit may apply: a client's message to a temporary queue, or the possible retry of a request. */
    public static final SendPath UNLIMITED = new SendPath(QUEUE_OPEN);

    /** A CMQ request that sends to a queue. The body size was already checked with the request's parameters. */
    public static final SendPath CMQ_SEND = new SendPath(
            QUEUE_OPEN, DISK, ADDRESS_BLOCKED, QUEUE_LENGTH, TENANT_DELAYS, QUEUE_DELAYS, MEMORY_ALARM, RATE);

    /** A CMQ request that publishes to a topic. {@link #SUBSCRIBED_QUEUE} follows for each queue that gets copies. */
    public static final SendPath CMQ_PUBLISH = new SendPath(DISK, MEMORY_ALARM, ADDRESS_BLOCKED, RATE);

    /** The copies that a queue gets from a topic, whichever protocol the publisher uses. */
    public static final SendPath SUBSCRIBED_QUEUE =
            new SendPath(BODY_SIZE, DISK, ADDRESS_BLOCKED, QUEUE_LENGTH, TENANT_DELAYS, QUEUE_DELAYS);

    /** A CMQ request that prepares half messages. Their delay starts only when they are committed. */
    public static final SendPath HALF_PREPARE =
            new SendPath(DISK, ADDRESS_BLOCKED, QUEUE_LENGTH, ADDRESS_DROPPING, MEMORY_ALARM, RATE);

    /** The commit of a half message, whichever protocol prepared it. */
    public static final SendPath HALF_COMMIT =
            new SendPath(DISK, ADDRESS_BLOCKED, QUEUE_LENGTH, TENANT_DELAYS, QUEUE_DELAYS, ADDRESS_DROPPING);

    /** A new message from the management API. */
    public static final SendPath MANAGEMENT_PUT = new SendPath(
            BODY_SIZE, MEMORY_ALARM, RATE, DISK, QUEUE_LENGTH, ADDRESS_BLOCKED, ADDRESS_DROPPING, QUEUE_OPEN);

    /** A message that the management API moves. Messages that are too large for the target were already skipped. */
    public static final SendPath MANAGEMENT_MOVE = new SendPath(
            DISK, QUEUE_LENGTH, TENANT_DELAYS, QUEUE_DELAYS, ADDRESS_BLOCKED, ADDRESS_DROPPING, QUEUE_OPEN);

    /** A request of an import. Each of its messages then passes {@link #MANAGEMENT_MOVE}. */
    public static final SendPath IMPORT_REQUEST = new SendPath(QUEUE_OPEN, DISK, MEMORY_ALARM, RATE);

    // A message from a client of an Artemis protocol passes the next four paths in this order, and is validated and
    // prepared for storage between them. Artemis itself applies the address's full policy to it.

    /** A client's message as it arrives in its session. */
    public static final SendPath CLIENT_SESSION = new SendPath(TENANT_DELAYS, RATE);

    /** A client's message before it is validated. */
    static final SendPath CLIENT_BROKER = new SendPath(MEMORY_ALARM, DISK);

    /** A client's message to a queue that is not temporary, once its delivery time is final. */
    static final SendPath CLIENT_QUEUE = new SendPath(QUEUE_OPEN, QUEUE_DELAYS, BODY_SIZE, QUEUE_LENGTH);

    /** A client's message once its durability is final, unless it goes to a temporary queue. */
    static final SendPath CLIENT_STORAGE = new SendPath(DELAY_MEMORY);

    /** Replaces {@link #CLIENT_BROKER} for a message to the management address, which the memory alarm exempts. */
    static final SendPath CLIENT_MANAGEMENT = new SendPath(DISK);

    private final List<Step> steps;

    private SendPath(Step... steps) {
        this.steps = List.of(steps);
    }

    List<Step> steps() {
        return steps;
    }

    /** The limits that can reject a send. */
    enum Step {
        /** A queue whose deletion has begun. */
        QUEUE_OPEN,
        /** The free disk space that {@code min-disk-free} or {@code max-disk-usage} requires. */
        DISK,
        /** The memory alarm, which first throttles producers and then rejects them. */
        MEMORY_ALARM,
        /** An address that blocks its producers until it has space. Waiting would block an HTTP client. */
        ADDRESS_BLOCKED,
        /** An address that is full and would silently drop the message. */
        ADDRESS_DROPPING,
        /** The queue's {@code maxMsgSize}. For a core bridge, {@link OversizedMessagePlugin} checks it instead. */
        BODY_SIZE,
        /** The queue's {@code maxMsgHeapNum}. */
        QUEUE_LENGTH,
        /** The tenant's quota of delayed messages. */
        TENANT_DELAYS,
        /** The maximum number of delayed messages in one queue. */
        QUEUE_DELAYS,
        /** The memory for delayed messages that cannot wait on disk. */
        DELAY_MEMORY,
        /** The rate limits of the queue and the tenant. This step also counts the send against them. */
        RATE
    }
}
