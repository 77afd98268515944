/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.message.MessageId;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * What one caller may do with queues of every name, which is exact. Refuses with 4440/10100 where there is no such queue, and with 4000/10461
 * what the caller has no permission for. No method blocks, and a stage that completes normally means that the effect is durable.
 */
public interface Management {
    /** Changes nothing, and searches for less than a second. */
    CompletionStage<Browsed> browse(String queue, Browsing what);

    /** Answers at once with what was counted last, and has it counted again if it has changed. */
    CompletionStage<DeadLetterGroups> deadLetters();

    /** Begins a move, which goes on by itself for as long as this node leads. */
    Move move(Move.Request request);

    /** Those that run and the last that ended, newest first. */
    List<Move> moves();

    /** Completes when the move has ended. */
    CompletionStage<Move> cancel(String moveId);

    /** Deletes every message in any state; completes with how many there were. */
    CompletionStage<Long> purge(String queue);

    /** Stores a text in this queue alone. */
    CompletionStage<MessageId> put(String queue, String body);

    /** Completes with false if it was there; refuses with 4460/10210 if something else has its name. */
    CompletionStage<Boolean> declare(QueueDefinition queue);

    /** Completes with false if it was there. */
    CompletionStage<Boolean> declareTopic(String name);

    /** For a queue that CMQ's rules do not know. */
    CompletionStage<Void> remove(String queue);

    /** Which of the visible or of the delayed messages, and how many characters of each body. */
    record Browsing(Selection selection, boolean isOfDelayed, int offset, int limit, int bodyLength) {}

    /** What was found, and whether there are or may be more. */
    record Browsed(List<BrowsedMessage> messages, boolean hasMore) {}

    /** The dead letters of one cause in one queue, with the times of the first and the last in milliseconds. */
    record DeadLetterGroup(String queue, DeadLetter cause, long count, long first, long last) {}

    /** The largest first. */
    record DeadLetterGroups(List<DeadLetterGroup> groups, boolean isCounting) {}
}
