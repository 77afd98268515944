/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/** The protocols that are recognized by the first bytes of a connection, or by the subprotocol that a WebSocket client asks for. */
public enum ClientProtocol {
    CORE("ARTEMIS", ""),
    AMQP("AMQP.\\x01\\x00\\x00", "amqp"),
    OPENWIRE("....\\x01Act", ""),
    STOMP("CONNECT[\\r\\n]|STOMP[\\r\\n]", "v1\\d\\.stomp"),
    MQTT("\\x10[\\x80-\\xff]{0,2}[\\x00-\\x7f]\\x00[\\x04\\x06]MQ", "mqtt(v3\\.1)?"),
    /** AMQP 0-9-1 and the other versions before 1.0, which no acceptor serves. */
    AMQP_0("AMQP(\\x00\\x00\\x09|\\x01\\x01[\\x00\\x08\\x09][\\x00\\x01\\x09\\x0a])", "");

    /** The number of bytes that identify a protocol. */
    public static final int HEADER_BYTES = 8;

    private final Pattern header;
    private final Pattern subprotocol;

    ClientProtocol(String header, String subprotocol) {
        this.header = Pattern.compile(header, Pattern.DOTALL);
        this.subprotocol = Pattern.compile(subprotocol);
    }

    /**
     * Identifies the protocol of a connection from its first bytes.
     *
     * @param firstBytes the bytes, decoded as ISO 8859-1
     */
    public static Optional<ClientProtocol> ofHeader(String firstBytes) {
        return Arrays.stream(values())
                .filter(protocol -> protocol.header.matcher(firstBytes).lookingAt())
                .findFirst();
    }

    public static Optional<ClientProtocol> ofSubprotocol(String name) {
        return Arrays.stream(values())
                .filter(protocol ->
                        !name.isEmpty() && protocol.subprotocol.matcher(name).matches())
                .findFirst();
    }

    /**
     * Returns the response that tells a client of this protocol that it is rejected, as ISO 8859-1, or an empty string
     * if the protocol has none.
     */
    public String rejection() {
        return switch (this) {
            case STOMP -> "ERROR\nmessage:STOMP is not enabled on this port\n\n\0";
            case AMQP_0 -> "AMQP\0\1\0\0";
            case CORE, AMQP, OPENWIRE, MQTT -> "";
        };
    }
}
