/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.artemis.extension.UnacknowledgedMessages;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.utils.collections.LongHashSet;
import org.apache.activemq.command.MessageId;

/**
 * Hashes of the OpenWire message ids that one consumer has not acknowledged yet, and of some that it has. They detect
 * that a message is about to be delivered with an id that the consumer still holds.
 */
final class DeliveredIds {
    /** Acknowledged ids are removed when the set exceeds twice the number of unacknowledged ones by this much. */
    private static final int SLACK = 64;

    private LongHashSet hashes = new LongHashSet();
    private int sizeMax = SLACK;

    /** Returns false if the consumer may still hold a message with this id. A queue delivers to a consumer on one thread at a time. */
    boolean add(MessageId id, ServerConsumer consumer) {
        var hash = hash(id);
        var isNew = hashes.add(hash);
        if (hashes.size() > sizeMax) {
            removeAcknowledged(consumer);
            hashes.add(hash);
        }
        return isNew;
    }

    private void removeAcknowledged(ServerConsumer consumer) {
        var refs = UnacknowledgedMessages.of(consumer);
        hashes = new LongHashSet();
        for (var ref : refs) {
            var id = ref.getProtocolData(MessageId.class);
            if (id != null) {
                hashes.add(hash(id));
            }
        }
        sizeMax = 2 * refs.size() + SLACK;
    }

    /** The id's own hash code often collides between the producers of one connection. */
    private static long hash(MessageId id) {
        var text = id.toString();
        var hash = 0L;
        for (var i = 0; i < text.length(); i++) {
            hash = hash * 1_000_003 + text.charAt(i);
        }
        return hash;
    }
}
