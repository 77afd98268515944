/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.sqs;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.queue.QueueTags;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.rest.action.Reply;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Creates, describes, changes and deletes a queue. */
final class QueueActions {
    private static final Pattern NEW_NAME = Pattern.compile("[\\w-]{1,80}|[\\w-]{1,75}\\.fifo");
    private static final String ATTRIBUTES = "Attributes";

    private QueueActions() {}

    static Map<String, String> newQueue(SqsInput input) {
        var name = input.required("QueueName");
        if (!NEW_NAME.matcher(name).matches()
                || name.endsWith(QueueSettings.FIFO_SUFFIX) != QueueSettings.asksForFifo(input.object(ATTRIBUTES))) {
            throw SqsError.INVALID_PARAMETER_VALUE.because(
                    "QueueName",
                    name,
                    "1 to 80 letters, digits, hyphens and underscores, including the suffix .fifo if and only if FifoQueue is true");
        }
        return SqsAction.queue(name);
    }

    static CompletionStage<Reply> create(SqsCall call) {
        var isFifo = QueueSettings.asksForFifo(call.input().object(ATTRIBUTES));
        var queues = call.queues();
        var settings = new QueueSettings(
                QueueSettings.ofNewQueue(isFifo, queues.limits()), QueueAttributes.UNSET, isFifo, queues.tenant());
        return queues.create(call.queueName(), requested(call, settings)).handle((_, failure) -> {
            if (failure != null) {
                if (!(FutureFailure.cause(failure) instanceof CmqException rejection)
                        || rejection.error() != CmqError.QUEUE_EXISTS) {
                    throw new CompletionException(FutureFailure.cause(failure));
                }
                requireSame(call, isFifo);
            }
            return urlOf(call);
        });
    }

    private static AttributeChanges requested(SqsCall call, QueueSettings settings) {
        return settings.set(call.input().object(ATTRIBUTES))
                .tag(call.input().object("tags"))
                .changes();
    }

    /** Creating a queue again succeeds if it has the given attributes and tags. */
    private static void requireSame(SqsCall call, boolean isFifo) {
        QueueRecord queue;
        try {
            queue = call.queues().get(call.queueName()).queue();
        } catch (CmqException e) {
            throw e.error() == CmqError.QUEUE_EXISTS
                    ? SqsError.QUEUE_NAME_EXISTS.because(
                            "QueueName", call.queueName(), e.details().rule())
                    : e;
        }
        var current = queue.attributes();
        if (isFifo != QueueSettings.isFifo(queue)
                || !requested(call, settingsOf(call, queue, current))
                        .applyTo(current, call.queues().limits())
                        .equals(current)) {
            throw SqsError.QUEUE_NAME_EXISTS.explained(
                    "The queue " + queue.name() + " already exists with other attributes or tags");
        }
    }

    static CompletionStage<Reply> url(SqsCall call) {
        call.queues().getToShow(call.queueName());
        return CompletableFuture.completedStage(urlOf(call));
    }

    private static Reply urlOf(SqsCall call) {
        return Reply.of("QueueUrl", call.names().url(call.queueName().value()));
    }

    static CompletionStage<Reply> attributes(SqsCall call) {
        var all = QueueSettings.describe(call.queues().getToShow(call.queueName()), call.names());
        var wanted = call.input().texts("AttributeNames");
        for (var name : wanted) {
            if (!name.equals("All") && !all.containsKey(name) && !QueueSettings.OPTIONAL.contains(name)) {
                throw SqsError.INVALID_ATTRIBUTE_NAME.because(
                        "AttributeNames", name, "All, " + String.join(", ", all.keySet()));
            }
        }
        if (!wanted.contains("All")) {
            all.keySet().retainAll(wanted);
        }
        return SqsCall.reply(all.isEmpty() ? Map.of() : Map.of(ATTRIBUTES, all));
    }

    static CompletionStage<Reply> set(SqsCall call) {
        return change(call, settings -> settings.set(filled(call, ATTRIBUTES)));
    }

    static CompletionStage<Reply> tag(SqsCall call) {
        return change(call, settings -> settings.tag(filled(call, "Tags")));
    }

    static CompletionStage<Reply> untag(SqsCall call) {
        var keys = call.input().texts("TagKeys");
        if (keys.isEmpty()) {
            throw SqsInput.missing("TagKeys");
        }
        return change(call, settings -> settings.untag(keys));
    }

    private static SqsInput filled(SqsCall call, String name) {
        var object = call.input().object(name);
        if (object.members().isEmpty()) {
            throw SqsInput.missing(name);
        }
        return object;
    }

    private static CompletionStage<Reply> change(SqsCall call, UnaryOperator<QueueSettings> change) {
        var queue = call.queues().getExact(call.queueName());
        return queue.setFrom(current ->
                        change.apply(settingsOf(call, queue.queue(), current)).changes())
                .thenApply(_ -> Reply.done());
    }

    private static QueueSettings settingsOf(SqsCall call, QueueRecord queue, QueueAttributes current) {
        return new QueueSettings(
                AttributeChanges.none(),
                current,
                QueueSettings.isFifo(queue),
                call.queues().tenant());
    }

    static CompletionStage<Reply> tags(SqsCall call) {
        var tags = new TreeMap<>(call.queues()
                .getToShow(call.queueName())
                .queue()
                .attributes()
                .tags()
                .values());
        tags.keySet().removeIf(key -> key.startsWith(QueueTags.SQS_PREFIX));
        return SqsCall.reply(tags.isEmpty() ? Map.of() : Map.of("Tags", tags));
    }

    static CompletionStage<Reply> delete(SqsCall call) {
        return call.queues().delete(call.queueName()).thenApply(_ -> Reply.done());
    }

    static CompletionStage<Reply> purge(SqsCall call) {
        return call.queues().getExact(call.queueName()).clear().thenApply(_ -> Reply.done());
    }
}
