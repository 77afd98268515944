/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.option;

import io.quorummq.core.artemis.configuration.BrokerConfiguration.Acceptor;
import java.net.URI;
import java.util.Locale;
import java.util.Set;

/** Formats a node's listening endpoints as URLs that a client on the same machine can use. */
public final class ClientUrlFormatter {
    private static final Set<String> EVERYWHERE = Set.of("0.0.0.0", "::", "[::]", "0:0:0:0:0:0:0:0");

    private ClientUrlFormatter() {}

    /** Formats an HTTP endpoint. */
    public static String of(URI endpoint) {
        return endpoint.getScheme() + "://" + host(endpoint.getHost()) + ":" + endpoint.getPort();
    }

    /**
     * Formats a JMS or AMQP acceptor. The Artemis client expects the scheme {@code tcp}, and AMQP clients expect
     * {@code amqp}.
     */
    public static String of(Acceptor acceptor) {
        var place = host(acceptor.host()) + ":" + acceptor.port();
        if (acceptor.isAmqpAlone()) {
            return (acceptor.isTls() ? "amqps://" : "amqp://") + place;
        }
        return "tcp://" + place + (acceptor.isTls() ? "?sslEnabled=true" : "");
    }

    /** Formats a STOMP or MQTT acceptor, for example as {@code mqtt://127.0.0.1:1883}. */
    public static String of(Acceptor acceptor, String protocol) {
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
