/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.message.QueueName;
import java.util.Optional;

/**
 * Resolves the queue names in requests. A name must match exactly, unless it is a CMQ name in a request of CMQ's API.
 * Reading and sending then ignore letter case, as CMQ does; deleting, clearing and changing require the exact name,
 * unless the queue {@linkplain Broker#isCaseInsensitive cannot be mistaken} for a JMS or AMQP queue. If one action
 * reports that a name exists (4460/10210), no other action reports that it does not exist (4440/10100).
 */
record QueueNameResolver(Broker broker, boolean ignoresCase) {
    /** Returns the queue with this name, or else, if case is ignored, the one whose name differs only in case. */
    Optional<QueueRecord> find(QueueName name) {
        return broker.find(name).filter(found -> ignoresCase || found.name().equals(name));
    }

    /** Returns the queue that a send or receive with this name refers to. */
    Optional<QueueRecord> findForMessages(QueueName name) {
        return ignoresCase ? broker.resolve(name) : find(name);
    }

    /** Works like {@link #find}, but fails if there is no such queue. */
    QueueRecord get(QueueName name) {
        return find(name).orElseThrow(() -> notFoundError(name));
    }

    /** Works like {@link #findForMessages}, but fails if there is no such queue. */
    QueueRecord getForMessages(QueueName name) {
        return findForMessages(name).orElseThrow(() -> notFoundError(name));
    }

    /** The queue of exactly this name, or the only one that the name can mean. */
    QueueRecord unambiguous(QueueName name) {
        var found = get(name);
        if (!found.name().equals(name) && !broker.isCaseInsensitive(found)) {
            throw CmqError.QUEUE_EXISTS.because("queueName", name, "the exact name, which is " + found.name());
        }
        return found;
    }

    /** Throws if the name is not available for a new queue. */
    void requireFree(QueueName name) {
        find(name).ifPresent(found -> {
            throw found.name().equals(name)
                    ? CmqError.QUEUE_EXISTS.because("queueName", name)
                    : CmqError.QUEUE_EXISTS.because(
                            "queueName", name, "a different name, because " + found.name() + " already exists");
        });
        broker.nameConflict(name).ifPresent(other -> {
            throw nameTakenError(name, other);
        });
    }

    private CmqException notFoundError(QueueName name) {
        return broker.nameConflict(name)
                .map(other -> nameTakenError(name, other))
                .orElseGet(() -> CmqError.QUEUE_NOT_FOUND.because("queueName", name));
    }

    private static CmqException nameTakenError(QueueName name, String other) {
        return CmqError.QUEUE_EXISTS.because(
                "queueName", name, "a different name, because this one is that of " + other);
    }
}
