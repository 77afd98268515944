/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.storage.message.ConversionSizeLimit;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.visibility.Lease;
import org.apache.activemq.artemis.core.server.MessageReference;

/**
 * Selects the messages that a receive request may take and converts them for the caller.
 *
 * @param <D> the type to which each message is converted
 */
public interface ReceivedMessageReader<D> {
    /** The reader for CMQ callers, which skips messages that are too large for a CMQ response. */
    ReceivedMessageReader<Delivery> OF_CMQ = new ReceivedMessageReader<>() {
        @Override
        public boolean canRead(MessageReference ref, ConversionSizeLimit sizes) {
            return sizes.fitsCmq(ref);
        }

        @Override
        public Delivery read(MessageReference ref, Lease lease) {
            return MessageMapper.delivery(ref, lease);
        }
    };

    /**
     * Returns whether the message may be taken. If not, it stays in the queue without blocking the messages behind it.
     */
    boolean canRead(MessageReference ref, ConversionSizeLimit sizes);

    /**
     * Returns whether the request accepts another message now. If not, the request waits until delivery is next
     * triggered on the queue.
     *
     * @param taken the number of messages that the request has already taken
     */
    default boolean isReady(int taken) {
        return true;
    }

    /** Returns whether the messages of a group must be taken one at a time, even without {@code orderedGroups}. */
    default boolean needsOrderedGroups() {
        return false;
    }

    /** Returns whether the request's leases {@linkplain Lease#limitsAttempts limit the attempts}. */
    default boolean limitsAttempts() {
        return false;
    }

    /** Converts the message after the given lease has been granted for it. */
    D read(MessageReference ref, Lease lease);
}
