/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.CmqException;
import io.quorummq.core.ErrorSummary;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.Permission;
import io.quorummq.core.artemis.queue.send.BodySizeRule;
import io.quorummq.core.artemis.queue.send.Send;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.management.MessageChange;
import io.quorummq.core.management.MessageMove;
import io.quorummq.core.remote.RemoteQueues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.activemq.artemis.core.server.MessageReference;

/**
 * One batch of an operator's request to move messages out of a queue. It selects the messages to move in one
 * transaction and determines the target queue of each.
 */
final class MoveBatch {
    private static final long BYTES_MAX = 1 << 20;

    private final MessageMove.Request request;
    private final OperatorAccess operator;
    private final RemoteQueues remote;
    private final long messagesMax;
    private final Predicate<FoundMessage> keepsPlace;
    private final List<FoundMessage> messages = new ArrayList<>();
    private final Map<Long, MoveTarget> targets = new HashMap<>();

    /** The reason why each target queue rejects messages, by queue name. Empty for queues that accept them. */
    private final Map<String, String> refusals = new HashMap<>();

    private long bytes;
    private long skipped;
    private String problem = "";

    /** The predicate says whether the edited copy of a message can take its place in its group. */
    MoveBatch(
            MessageMove.Request request,
            OperatorAccess operator,
            RemoteQueues remote,
            long messagesMax,
            Predicate<FoundMessage> keepsPlace) {
        this.keepsPlace = keepsPlace;
        this.request = request;
        this.operator = operator;
        this.remote = remote;
        this.messagesMax = messagesMax;
    }

    boolean hasRoom() {
        return messages.size() < messagesMax && bytes < BYTES_MAX;
    }

    /** Adds selected messages until the batch is full. */
    void fill(Iterator<FoundMessage> selected) {
        while (hasRoom() && selected.hasNext()) {
            offer(selected.next());
        }
    }

    /**
     * Adds a message or skips it. Throws {@link io.quorummq.core.remote.AnswerPendingException} if its target must first be
     * found on another shard, after which the batch must be discarded.
     */
    void offer(FoundMessage found) {
        var ref = found.ref();
        var refusal = switch (request.kind()) {
            case DISCARD, RESCHEDULE -> "";
            case MOVE ->
                keepsPlace.test(found)
                        ? assignTarget(ref, request.target())
                        : "the message would lose its place in its group; in the same queue, only the first message of a group can be edited, by its ID";
            case REDRIVE ->
                MessageMapper.deadLetter(ref.getMessage())
                        .map(cause -> assignTarget(ref, cause.sourceQueue()))
                        .orElse("the message is not a dead letter, so a target queue is required");
        };
        if (refusal.isEmpty()) {
            messages.add(found);
            bytes += ref.getMessage().getWholeMessageSize()
                    + (request.change() instanceof MessageChange.Edit edit ? edit.size() : 0);
        } else {
            skipped++;
            problem = refusal;
        }
    }

    /** Assigns a target queue to the message. Returns why it cannot be moved there, or an empty string if it can. */
    private String assignTarget(MessageReference ref, String name) {
        var found =
                operator.findOrigin(name).map(MoveTarget::of).or(() -> MoveTarget.findRemote(name, operator, remote));
        if (found.isEmpty()) {
            return "queue " + LineSanitizer.of(operator.shown(name), 200) + " does not exist";
        }
        var target = found.get();
        targets.put(ref.getMessageID(), target);
        var refusal = refusals.computeIfAbsent(
                name,
                first -> errorOf(
                        () -> operator.requireOnQueue("sourceQueue", name, Permission.SEND, target.destination())));
        return refusal.isEmpty() && request.change() == null
                ? errorOf(() -> target.local()
                        .flatMap(Send::rulesOf)
                        .ifPresent(rules -> BodySizeRule.check(rules, ref.getMessage())))
                : refusal;
    }

    private static String errorOf(Runnable check) {
        try {
            check.run();
            return "";
        } catch (CmqException refusal) {
            return ErrorSummary.of(refusal.details());
        }
    }

    List<FoundMessage> messages() {
        return messages;
    }

    /** Returns the target queues by message id. */
    Map<Long, MoveTarget> targets() {
        return targets;
    }

    long skipped() {
        return skipped;
    }

    /** Returns why the most recently skipped message was skipped. */
    String problem() {
        return problem;
    }
}
