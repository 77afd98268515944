/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * How an attempt to deliver a message has failed.
 *
 * @param consumer its user, protocol and address, or an empty string if they are unknown
 * @param error the client's error text, or an empty string
 */
public record DeliveryFailure(Kind kind, String consumer, String error) {
    /** The kinds of failure. Their names are stored. */
    public enum Kind {
        /** The consumer has rolled back or recovered its session. */
        ROLLED_BACK,
        /** The consumer has returned the message as failed, or its listener has thrown. */
        FAILED,
        /** The consumer has rejected the message for good. */
        REJECTED,
        CONNECTION_LOST,
        /** The consumer was closed while it was processing the message. */
        CLOSED,
        LEASE_EXPIRED;

        /** Returns the name that users see. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        public static Optional<Kind> ofLabel(String label) {
            return Arrays.stream(values())
                    .filter(kind -> kind.label().equals(label))
                    .findFirst();
        }
    }

    /** Returns all of it in one line. */
    public String describe() {
        return kind.label() + (consumer.isEmpty() ? "" : " (" + consumer + ")") + (error.isEmpty() ? "" : ": " + error);
    }
}
