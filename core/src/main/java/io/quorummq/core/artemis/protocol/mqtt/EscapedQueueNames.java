/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.util.AttributeKey;
import io.quorummq.core.reflect.Proxies;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Translates the names that Artemis gives to the subscription queues of one MQTT connection. Artemis escapes the dots and backslashes of a client id or
 * share name, but stored queues, declared queues and permissions have the plain name.
 */
public final class EscapedQueueNames {
    private static final AttributeKey<EscapedQueueNames> KEY = AttributeKey.valueOf(EscapedQueueNames.class, "names");

    private volatile Map<SimpleString, SimpleString> plainNames = Map.of();

    /** Returns the actual name of a queue that Artemis creates or deletes for an MQTT connection. */
    public static SimpleString plain(RemotingConnection connection, SimpleString name) {
        var names = connection.getTransportConnection() instanceof NettyConnection netty
                ? netty.getChannel().attr(KEY).get()
                : null;
        return names == null ? name : names.plain(name);
    }

    private SimpleString plain(SimpleString name) {
        return plainNames.getOrDefault(name, name);
    }

    void attachTo(RemotingConnection connection) {
        ((NettyConnection) connection.getTransportConnection())
                .getChannel()
                .attr(KEY)
                .set(this);
    }

    /** Sets the subscriptions that Artemis may open or delete from now on. */
    void expect(SubscriptionStore store, String clientId, Collection<String> filters) {
        var names = new HashMap<SimpleString, SimpleString>();
        for (var filter : filters) {
            var escaped = store.escapedQueueName(clientId, filter);
            var plain = store.queueName(clientId, filter);
            if (!escaped.equals(plain)) {
                names.put(escaped, plain);
            }
        }
        plainNames = names;
    }

    /** Returns the server in which Artemis looks up the queues of this connection. */
    ActiveMQServer viewOf(ActiveMQServer server) {
        return Proxies.of(ActiveMQServer.class, (proxy, method, arguments) -> {
            if (method.getName().equals("locateQueue") && arguments.length == 1 && arguments[0] != null) {
                return server.locateQueue(plain(SimpleString.of(arguments[0].toString())));
            }
            return Proxies.forward(method, server, arguments);
        });
    }
}
