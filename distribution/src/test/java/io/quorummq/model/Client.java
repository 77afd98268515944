/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import java.time.Duration;
import java.util.List;
import org.assertj.core.util.Throwables;

/** Sends and receives over one protocol. Each call has its own connection, so a cluster can restart between two. */
public interface Client {
    /** How long a message may take to arrive, in addition to its delay. */
    Duration PATIENCE = Duration.ofSeconds(Long.getLong("quorummq.test.model.patience-seconds", 90));

    /** Sends one message, and throws {@link RejectedException} if the broker reports that it has not stored it. */
    void send(Destination to, Outgoing message) throws Exception;

    /** Sends the messages in one transaction, after one that sends the decoy and is rolled back. */
    default void sendInTransaction(Destination to, List<Outgoing> messages, Outgoing decoy) throws Exception {
        throw new UnsupportedOperationException();
    }

    /** Receives messages until there are as many as expected, or the next does not arrive in time. */
    List<Received> receive(Destination from, int count, Outcome outcome, Duration wait) throws Exception;

    /** What a consumer does with a message. */
    enum Outcome {
        ACKNOWLEDGE,
        REJECT
    }

    /** The broker's response to a request that had no effect. */
    final class RejectedException extends Exception {
        private static final long serialVersionUID = 1L;

        public RejectedException(String reason) {
            super(reason);
        }

        /** Names the root cause too, because libraries report a lost connection in general terms. */
        RejectedException(Exception error) {
            super(error + ", caused by " + Throwables.getRootCause(error), error);
        }
    }
}
