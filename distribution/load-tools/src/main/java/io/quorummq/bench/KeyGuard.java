/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.core.artemis.connection.OutgoingLoginFilter;
import io.quorummq.core.socket.SocketOwners;
import jakarta.jms.ConnectionFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionExtensions;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * Keeps the key of an instance directory from another user's program on the port of a stopped node. The client libraries
 * can be checked only after they have connected, so each login requires the listener that was there from the start.
 */
final class KeyGuard {
    private static final Pattern PLAIN_ENDPOINT =
            Pattern.compile("(http|tcp|amqp)://(\\[[^]]+]|[^/?,():]+)(?::(\\d{1,5}))?");
    private static final Map<String, Integer> DEFAULT_PORTS = Map.of("http", 80, "tcp", 61616, "amqp", 5672);

    private final Map<InetSocketAddress, SocketOwners.Listener> listeners = new HashMap<>();

    /** Throws {@code IllegalArgumentException} unless trusted users listen on all plain local ports of the URI. */
    KeyGuard(String uri) {
        for (var found = PLAIN_ENDPOINT.matcher(uri); found.find(); ) {
            int port = found.group(3) == null
                    ? DEFAULT_PORTS.getOrDefault(found.group(1), 0)
                    : Integer.parseInt(found.group(3));
            var address = new InetSocketAddress(found.group(2), port);
            try {
                listeners.put(address, SocketOwners.requireTrustedListener(address));
            } catch (IOException e) {
                throw new IllegalArgumentException(
                        "cannot use the key of the instance directory at " + found.group() + ": " + e.getMessage(), e);
            }
        }
    }

    void protect(ConnectionFactory factory, String key) {
        if (factory instanceof ActiveMQConnectionFactory core) {
            core.getServerLocator().addOutgoingInterceptor(new OutgoingLoginFilter(this::maySendKeyTo));
            return;
        }
        ((JmsConnectionFactory) factory)
                .setExtension(JmsConnectionExtensions.PASSWORD_OVERRIDE.toString(), (connection, uri) -> {
                    if (!maySendKeyTo(uri)) {
                        throw new IllegalStateException(
                                "the node at " + uri.getAuthority() + " has stopped; to reconnect, set"
                                        + " QUORUMMQ_SECRET_ID and QUORUMMQ_SECRET_KEY instead of using the instance directory");
                    }
                    return key;
                });
    }

    private boolean maySendKeyTo(URI uri) {
        var port = uri.getPort() < 0 ? DEFAULT_PORTS.getOrDefault("amqp", 0) : uri.getPort();
        return !"amqp".equals(uri.getScheme()) || maySendKeyTo(new InetSocketAddress(uri.getHost(), port));
    }

    private boolean maySendKeyTo(InetSocketAddress address) {
        try {
            var listener = listeners.get(address);
            if (listener == null) {
                return !SocketOwners.isLocal(address);
            }
            listener.requireUnchanged();
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
