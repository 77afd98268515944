/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.message.QueueName;

/**
 * Resolves the queue names in CMQ requests. An extended name must match exactly. For a CMQ name, reading and sending
 * ignore letter case, as CMQ does; deleting, clearing and changing require the exact name, unless the queue {@linkplain
 * Broker#isCaseInsensitive cannot be mistaken} for a JMS or AMQP queue. If one action reports that a name exists
 * (4460/10210), no other action reports that it does not exist (4440/10100).
 */
final class QueueNameResolver {
    private QueueNameResolver() {}

    /** Returns the queue that a send or receive with this name refers to. */
    static QueueRecord resolve(Broker broker, QueueName name) {
        return broker.resolve(name).orElseThrow(() -> notFoundError(broker, name));
    }

    /** Returns the queue with this name, or else the one whose name differs only in case. */
    static QueueRecord ignoringCase(Broker broker, QueueName name) {
        return broker.find(name).orElseThrow(() -> notFoundError(broker, name));
    }

    /** The queue of exactly this name, or the only one that the name can mean. */
    static QueueRecord unambiguous(Broker broker, QueueName name) {
        var found = ignoringCase(broker, name);
        if (!found.name().equals(name) && !broker.isCaseInsensitive(found)) {
            throw CmqError.QUEUE_EXISTS.because("queueName", name, "the exact name, which is " + found.name());
        }
        return found;
    }

    /** Throws if the name is not available for a new queue. */
    static void requireFree(Broker broker, QueueName name) {
        broker.find(name).ifPresent(found -> {
            throw found.name().equals(name)
                    ? CmqError.QUEUE_EXISTS.because("queueName", name)
                    : CmqError.QUEUE_EXISTS.because(
                            "queueName", name, "a different name, because " + found.name() + " already exists");
        });
        broker.nameConflict(name).ifPresent(other -> {
            throw nameTakenError(name, other);
        });
    }

    private static CmqException notFoundError(Broker broker, QueueName name) {
        return broker.nameConflict(name)
                .map(other -> nameTakenError(name, other))
                .orElseGet(() -> CmqError.QUEUE_NOT_FOUND.because("queueName", name));
    }

    private static CmqException nameTakenError(QueueName name, String other) {
        return CmqError.QUEUE_EXISTS.because(
                "queueName", name, "a different name, because this one is that of " + other);
    }
}
