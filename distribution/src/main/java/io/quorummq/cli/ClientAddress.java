/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import io.quorummq.core.artemis.BrokerConfiguration.Acceptor;
import java.net.URI;
import java.util.Locale;
import java.util.Set;

/** Writes where a node listens as a client on the same machine takes it. */
final class ClientAddress {
    private static final Set<String> EVERYWHERE = Set.of("0.0.0.0", "::", "[::]", "0:0:0:0:0:0:0:0");

    private ClientAddress() {}

    /** An HTTP endpoint. */
    static String of(URI endpoint) {
        return endpoint.getScheme() + "://" + host(endpoint.getHost()) + ":" + endpoint.getPort();
    }

    /** A port for JMS or AMQP: Artemis' own client knows its address by {@code tcp}, all AMQP clients by {@code amqp}. */
    static String of(Acceptor acceptor) {
        var place = host(acceptor.host()) + ":" + acceptor.port();
        if (acceptor.isAmqpAlone()) {
            return (acceptor.isTls() ? "amqps://" : "amqp://") + place;
        }
        return "tcp://" + place + (acceptor.isTls() ? "?sslEnabled=true" : "");
    }

    /** A port for STOMP or MQTT, such as {@code mqtt://127.0.0.1:1883}. */
    static String of(Acceptor acceptor, String protocol) {
        return protocol.toLowerCase(Locale.ROOT) + (acceptor.isTls() ? "s" : "") + "://" + host(acceptor.host()) + ":"
                + acceptor.port();
    }

    private static String host(String host) {
        if (EVERYWHERE.contains(host)) {
            return "127.0.0.1";
        }
        return host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host;
    }
}
