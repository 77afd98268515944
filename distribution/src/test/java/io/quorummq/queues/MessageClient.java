/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import java.util.HexFormat;
import java.util.Map;

/**
 * Sends and receives messages over one protocol, in a form that is the same for all protocols: a map from the names of
 * the CMQ API's parameters to values, with {@link #PROPERTY} before the name of each property.
 */
interface MessageClient {
    String PROPERTY = "property ";

    /** The only time to live that the tests use. A received message has it if it expires at about that time. */
    int TTL_SECONDS = 3600;

    void send(String queue, Map<String, Object> message) throws Exception;

    /** Receives and acknowledges the next message. */
    Map<String, Object> receive(String queue) throws Exception;

    /** Applies the documented conversions of a send over this protocol. */
    default Map<String, Object> asSent(Map<String, Object> message) {
        return message;
    }

    /** Applies the documented conversions of a receive over this protocol. */
    default Map<String, Object> asReceived(Map<String, Object> message) {
        return message;
    }

    /** Returns {@link #TTL_SECONDS} if the time is about that far away, and otherwise the actual distance. */
    static int ttlSeconds(long expirationMillis) {
        var left = (int) ((expirationMillis - System.currentTimeMillis()) / 1000);
        return Math.abs(left - TTL_SECONDS) < 300 ? TTL_SECONDS : left;
    }

    /** Bytes that are compared by their content. */
    record Bytes(String hex) {
        static Bytes of(byte[] bytes) {
            return new Bytes(HexFormat.of().withUpperCase().formatHex(bytes));
        }

        byte[] array() {
            return HexFormat.of().parseHex(hex);
        }
    }
}
