/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis;

import io.quorummq.core.artemis.message.OpenWire;
import java.time.Duration;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** Stores a message twice that was sent with a duplicate id. */
final class Doubling extends Repetition {
    /**
     * OpenWire consumers acknowledge a range of messages by these ids. Two messages with the same id can shift that range, and the
     * victim would then not be the only message that is delivered twice.
     */
    private static final String OPENWIRE_ID = OpenWire.MESSAGE_ID;

    Doubling(Order order, Scene scene) {
        super(order, scene, Duration.ZERO, false);
    }

    @Override
    void chooseSent(Message message, @Nullable Transaction tx) {
        if (message.getDuplicateProperty() != null
                && !message.containsProperty(OPENWIRE_ID)
                && scene().claim(message.getMessageID())) {
            repeatAfter(End.COMMIT, message, tx);
        }
    }
}
