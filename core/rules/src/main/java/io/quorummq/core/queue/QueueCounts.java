/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.message.DeadLetter;
import java.time.Instant;
import java.util.Optional;

/**
 * The current number of a queue's messages in each state. The counts are approximate while messages change state.
 *
 * @param active the visible messages
 * @param leased the messages that were received but not deleted and are still invisible, including those in
 *     delivery to JMS and AMQP consumers
 * @param delayed the messages that were sent or released with a delay that has not elapsed
 * @param rewindable the consumed messages that are retained for a rewind
 * @param paged how many of all messages are in page files rather than in the journal
 * @param added the messages added to the queue since the broker started
 * @param acknowledged the messages deleted by CMQ callers or acknowledged by JMS and AMQP consumers since the
 *     broker started
 * @param oldest when the oldest message in the queue was produced
 * @param nextDelayed when the first delayed message is due; approximate while messages are being moved
 * @param deadLetter the origin of the first message in the queue, if it was dead-lettered from another queue
 * @param heldBack how many of the active messages are in memory and wait for an earlier message of their ordered group
 * @param isReadAheadBlocked whether held-back messages keep the queue from reading more of its paged messages
 * @param isPaused whether the queue delivers no messages
 * @param isCounting whether the counts are provisional, because the messages are still being counted after a start
 */
public record QueueCounts(
        long active,
        long leased,
        long delayed,
        long rewindable,
        long paged,
        long added,
        long acknowledged,
        Optional<Instant> oldest,
        Optional<Instant> nextDelayed,
        Optional<DeadLetter> deadLetter,
        long heldBack,
        boolean isReadAheadBlocked,
        boolean isPaused,
        boolean isCounting) {}
