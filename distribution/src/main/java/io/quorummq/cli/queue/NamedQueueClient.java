/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.PagedListAction;
import io.quorummq.cmqclient.QueueDescription;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.core.CmqError;
import io.quorummq.core.message.NameRules;
import io.quorummq.core.queue.QueueAttribute;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Performs the CLI's operations on a queue of any kind. It uses the standard CMQ actions, and falls back to those of
 * the management API for subscriptions and other queues that CMQ actions cannot use, and for extended names on a node
 * that rejects them.
 */
record NamedQueueClient(CmqClient client, String name) {
    QueueDescription describe() {
        return withFallback(
                this::attributes,
                () -> new QueueDescription(
                        summary().orElseThrow(() -> new IllegalStateException("there is no queue " + name))));
    }

    /** Scripts read the members of {@code queue list} from the description of a qualified queue or one with an extended name. */
    private QueueDescription attributes() {
        var members = new LinkedHashMap<>(client.queueAttributes(name).join().members());
        if (!NameRules.isCmqName(name) || members.containsKey("address")) {
            summary().ifPresent(summary -> summary.forEach(members::putIfAbsent));
        }
        return new QueueDescription(members);
    }

    private Optional<Map<String, Object>> summary() {
        return PagedListAction.QUEUES.all(client, nameParameter()).stream()
                .findFirst()
                .map(ResponseRow::members);
    }

    /** Returns the queue's balance, unless the node denies it or is still counting. */
    Optional<ResponseRow> balance() {
        try {
            return PagedListAction.QUEUES.all(client, Map.of("queueName", name, "withBalance", "1")).stream()
                    .map(queue -> queue.object("balance"))
                    .filter(balance -> !balance.isEmpty())
                    .map(ResponseRow::new)
                    .findFirst();
        } catch (CompletionException e) {
            if (e.getCause() instanceof CmqErrorResponseException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    void set(Map<String, String> changes) {
        var timeout = QueueAttribute.ACK_TIMEOUT.parameter();
        if (!changes.keySet().equals(Set.of(timeout))) {
            client.setQueueAttributes(name, changes).join();
            return;
        }
        // This is the only attribute that a subscription can have.
        var parameters = new HashMap<>(changes);
        parameters.putAll(nameParameter());
        withFallback(
                () -> client.callAndWait("SetQueueAttributes", parameters),
                () -> client.callAndWait("SetAckTimeout", parameters));
    }

    void clear() {
        withFallback(
                () -> client.callAndWait("ClearQueue", nameParameter()),
                () -> client.callAndWait("PurgeQueue", nameParameter()));
    }

    void delete() {
        withFallback(
                () -> client.callAndWait("DeleteQueue", nameParameter()),
                () -> client.callAndWait("RemoveQueue", nameParameter()));
    }

    /**
     * Sends a message and returns its ID.
     *
     * @param fields further parameters of the message, such as its properties
     */
    String send(String body, Map<String, String> fields) {
        var parameters = new HashMap<>(fields);
        parameters.put("queueName", name);
        parameters.put("msgBody", body);
        var isImmediate = fields.getOrDefault("delaySeconds", "0").equals("0");
        var mayPut = isImmediate && !fields.containsKey("deduplicationId");
        return withFallback(() -> sendOrPut(parameters, mayPut), () -> {
            if (!mayPut) {
                throw new IllegalStateException((isImmediate ? "--deduplication-id" : "--delay")
                        + " is supported only for queues that are visible to the CMQ API, and " + name + " is not");
            }
            return client.callAndWait("PutMessage", parameters).text("msgId");
        });
    }

    /** Scripts rely on storing a message in a qualified queue regardless of its filter, as in any subscription. */
    private String sendOrPut(Map<String, String> parameters, boolean mayPut) {
        try {
            return client.callAndWait("SendMessage", parameters).text("msgId");
        } catch (CompletionException e) {
            if (mayPut && CmqErrorResponseException.is(e, CmqError.PARAMETERS_ERROR) && isQualifiedWithFilter()) {
                return client.callAndWait("PutMessage", parameters).text("msgId");
            }
            throw e;
        }
    }

    private boolean isQualifiedWithFilter() {
        return summary()
                        .map(ResponseRow::new)
                        .filter(queue -> !queue.text("filter").isEmpty())
                        .isPresent()
                && client.queueAttributes(name).join().members().containsKey("address");
    }

    private Map<String, String> nameParameter() {
        return Map.of("queueName", name);
    }

    private <T> T withFallback(Supplier<T> ofCmq, Supplier<T> ofOperators) {
        try {
            return ofCmq.get();
        } catch (CompletionException first) {
            if (CmqErrorResponseException.is(first, CmqError.QUEUE_NOT_FOUND) && !NameRules.isCmqName(name)) {
                // CMQ actions do not reveal queues with reserved names, or a tenant's queues that lack its prefix.
                if (summary().isPresent()) {
                    return ofOperators.get();
                }
                throw first;
            }
            // This error is returned for the name of a subscription.
            var isTaken = CmqErrorResponseException.is(first, CmqError.QUEUE_EXISTS);
            if (!isTaken && !CmqErrorResponseException.is(first, CmqError.QUEUE_NAME_FORMAT)) {
                throw first;
            }
            try {
                return ofOperators.get();
            } catch (CompletionException second) {
                throw isTaken && CmqErrorResponseException.is(second, CmqError.QUEUE_NOT_FOUND) ? first : second;
            }
        }
    }
}
