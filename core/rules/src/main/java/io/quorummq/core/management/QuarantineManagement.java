/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The operations of one caller on the unreadable messages of one queue, under the contract of {@link QueueManagement}.
 * Reading needs the permission to browse the queue, and changing needs the permission to consume from it.
 */
public interface QuarantineManagement {
    /** Returns the first messages with an ID above the given one, in the order of their IDs. */
    CompletionStage<Listing> list(long afterId, int messagesMax);

    /** Returns stored bytes of a message: at least one before its end, and none after it. */
    CompletionStage<Chunk> read(long id, long offset, int bytesMax);

    /** Decodes messages again, and appends the readable ones to the queue. An empty set selects all messages. */
    CompletionStage<Outcome> retry(Set<Long> ids);

    /** Deletes messages. An empty set selects all messages. */
    CompletionStage<Outcome> discard(Set<Long> ids);

    /** A message, with the encoding and the number of its stored bytes, and why they cannot be read. */
    record QuarantinedMessage(long id, String format, long size, String reason) {}

    /** One page, and the number of messages on this and all following pages. */
    record Listing(List<QuarantinedMessage> messages, int total) {}

    /** A part of the stored bytes of a message. */
    record Chunk(QuarantinedMessage message, ByteBuffer bytes) {}

    /** How many of the selected messages have left the quarantine, how many were skipped, and why the first one was. */
    record Outcome(int done, int skipped, String problem) {
        public Outcome plus(Outcome next) {
            return new Outcome(done + next.done, skipped + next.skipped, problem.isEmpty() ? next.problem : problem);
        }
    }
}
