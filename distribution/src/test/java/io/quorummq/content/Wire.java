/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.model.RestClient;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.function.Function;

/** The protocols over which messages are sent and received. */
enum Wire {
    AMQP,
    CORE,
    OPENWIRE,
    STOMP,
    MQTT,
    REST;

    /** The protocols of the acceptor, over which a round sends. */
    static final List<Wire> SENDERS = List.of(AMQP, CORE, OPENWIRE, STOMP, MQTT);

    Link connect(Function<Port, InetSocketAddress> ports, Credential login, boolean compresses) throws Exception {
        var socket = ports.apply(this == REST ? Port.CMQ : Port.CORE);
        var endpoint = socket.getHostString() + ":" + socket.getPort();
        return switch (this) {
            case AMQP -> new AmqpLink(socket, login);
            case CORE, OPENWIRE -> new JmsLink(this, endpoint, login, compresses);
            case STOMP -> new StompLink(socket, login);
            case MQTT -> new MqttLink(endpoint, login);
            case REST -> new RestLink(new RestClient(URI.create("http://" + endpoint), login));
        };
    }

    boolean isJms() {
        return this == CORE || this == OPENWIRE;
    }

    /** Returns the text fields that the protocol shares with others. */
    List<String> fields() {
        return switch (this) {
            case MQTT -> List.of("correlation-id", "content-type");
            case CORE, OPENWIRE -> List.of("correlation-id", "subject", "group-id");
            default -> List.of("correlation-id", "subject", "group-id", "content-type");
        };
    }
}
