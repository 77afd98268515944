/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.message.QueueName;
import java.util.List;

/**
 * A queue that is multicast or not named after its address, with the features that such a queue lacks.
 *
 * @param address includes the tenant's prefix
 */
public record QualifiedQueue(QueueName name, String address, boolean isMulticast) {
    /** Returns the address as the queue's tenant names it. */
    public String relativeAddress() {
        return name.tenant().nameOf(address);
    }

    /** Returns the name that distinguishes the queue from earlier and later namesakes at other addresses. */
    String destination() {
        return address + "::" + name.address();
    }

    /** Rejects the attributes that would change the other queues of the address, or have no effect. */
    public void requireSupported(QueueAttributes attributes) {
        var unsupported = isMulticast
                ? List.of(QueueAttribute.REWIND, QueueAttribute.TRACE, QueueAttribute.TRANSACTION)
                : List.of(QueueAttribute.REWIND);
        for (var attribute : unsupported) {
            if (attribute.of(attributes) != 0) {
                throw CmqError.PARAMETERS_ERROR.because(
                        attribute.parameter(), attribute.of(attributes), "only 0, because " + describe());
            }
        }
    }

    /** Returns the error for a dead-letter policy or a subscription that names this queue. Both deliver to an address. */
    public CmqException invalidTarget(String parameter) {
        return CmqError.PARAMETERS_ERROR.because(
                parameter, name, "an anycast queue that is named after its address, but " + describe());
    }

    /** Rejects a dead-letter queue whose address would pass dead letters to this queue and its siblings. */
    public void requireOtherAddress(QueueName deadLetterQueue) {
        if (deadLetterQueue.address().equals(address)) {
            throw CmqError.DEAD_LETTER_NESTED.because(
                    "deadLetterQueue", deadLetterQueue, "a queue of another address, because " + describe());
        }
    }

    private String describe() {
        return name + (isMulticast ? " is a multicast queue" : " is a queue") + " of address " + relativeAddress();
    }
}
