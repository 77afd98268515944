/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.queue.deadletter.DeadLetterTargets.Target;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;

/**
 * Dead-letters one leased message at the request of its receiver. The target is that of the queue's dead-letter policy
 * or, without a policy, the dead-letter address in {@code broker.xml}.
 */
final class ReceiverDeadLetterMover {
    private final GateQueue queue;
    private final ActiveMQServer server;
    private final Optional<Target> target;
    private final String reason;
    private final String client;

    /**
     * Creates the mover for one request.
     *
     * @param client the receiver's name in message traces
     */
    ReceiverDeadLetterMover(GateQueue queue, ActiveMQServer server, String reason, String client) {
        this.queue = queue;
        this.server = server;
        this.target = DeadLetters.of(server).targets().of(queue);
        this.reason = reason;
        this.client = client;
    }

    /** Fails if the queue has no dead-letter queue, or if that queue would drop the message. */
    void requireTarget() throws Exception {
        if (target.isEmpty()) {
            throw CmqError.NO_DEAD_LETTER_QUEUE.because(
                    "queueName", queue.getName(), "a queue with a dead-letter policy or a dead-letter-address");
        }
        if (MessageRouter.of(server).wouldDrop(target.get().address())) {
            throw rejected();
        }
    }

    /** Moves a message that was taken from the visibility table, or fails and leaves it to the caller. */
    void move(MessageReference ref) throws Exception {
        try {
            if (!queue.purger().deleteIfCleared(ref, false) && !queue.trace().onBehalfOf(client, () -> tryMove(ref))) {
                throw rejected();
            }
        } catch (ActiveMQException e) {
            // A full outbox has the same type as a full address, but another class.
            throw e.getType() == ActiveMQExceptionType.ADDRESS_FULL ? rejected() : e;
        }
    }

    private boolean tryMove(MessageReference ref) throws Exception {
        return DeadLetters.of(server).move(queue, ref, target.orElseThrow(), reason, false);
    }

    private CmqException rejected() {
        return CmqError.DEAD_LETTER_REJECTED.because(
                "deadLetterQueue", target.orElseThrow().address());
    }
}
