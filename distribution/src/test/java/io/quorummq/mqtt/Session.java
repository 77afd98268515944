/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state that a broker must keep for one client id. */
final class Session {
    /** Both brokers allow at least this many unfinished exchanges to a client without a Receive Maximum. */
    private static final int DEFAULT_WINDOW = 900;

    final Map<String, Subscription> subscriptions = new LinkedHashMap<>();
    /** The unfinished exchanges by packet id, oldest first. */
    final Map<Integer, Exchange> exchanges = new LinkedHashMap<>();
    /** The highest message number of each ordered stream on the current connection. */
    final Map<String, Integer> lastNumbers = new LinkedHashMap<>();

    Step.Connect connect;
    Step.@Nullable Will will;
    Interval expiry = Interval.NONE;
    boolean isConnected;
    /** Whether the session's expiry interval may not have begun, because the broker was interrupted. */
    boolean isExpiryDeferred;

    Session(Step.Connect connect) {
        this.connect = connect;
    }

    String client() {
        return connect.client();
    }

    /** Returns whether a broker has to send the client any message that it has for it. */
    boolean canReceive() {
        var used = exchanges.values().stream()
                .filter(exchange -> exchange.isOnConnection || exchange.stage != Stage.RECEIVED)
                .filter(exchange -> exchange.stage != Stage.PUBACK_SENT)
                .count();
        return isConnected && used < (connect.receiveMax() == 0 ? DEFAULT_WINDOW : connect.receiveMax());
    }

    /** The client's progress in an exchange. */
    enum Stage {
        RECEIVED,
        /** On a new connection, so that the broker may already have resent the message. */
        PUBACK_SENT,
        PUBREC_SENT,
        PUBREL_RECEIVED
    }

    /** A QoS 1 or 2 message that the client has received. */
    static final class Exchange {
        final Received packet;
        /** Null if the message was not expected. */
        final @Nullable Copy copy;

        Stage stage = Stage.RECEIVED;
        /** Whether the broker's last packet arrived on the current connection. */
        boolean isOnConnection = true;

        boolean mustBeResent;

        Exchange(Received packet, @Nullable Copy copy) {
            this.packet = packet;
            this.copy = copy;
        }

        int qos() {
            return packet.flags().qos();
        }

        boolean isFor(Received other) {
            return packet.topic().equals(other.topic()) && packet.label().equals(other.label());
        }
    }
}
