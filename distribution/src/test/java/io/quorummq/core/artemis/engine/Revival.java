/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import java.time.Duration;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** A broker fault that undoes an acknowledged delete, so that the message reappears shortly afterwards. */
final class Revival extends Repetition {
    Revival(Order order, Scene scene, boolean paged) {
        super(order, scene, Duration.ofMillis(1500), paged);
    }

    @Override
    void chooseAcknowledged(MessageReference ref, @Nullable Transaction tx) {
        if (ref.isPaged() == isPaged() && scene().claim(ref.getMessageID())) {
            repeatAfter(End.COMMIT, ref.getMessage(), tx);
        }
    }
}
