/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.XAConnectionFactory;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicBoolean;

/** Makes connections by OpenWire, with the client library of ActiveMQ Classic, which knows only {@code javax.jms}. */
public final class ClassicClient {
    private static final String FACTORY = "org.apache.activemq.ActiveMQConnectionFactory";
    private static final String XA_FACTORY = "org.apache.activemq.ActiveMQXAConnectionFactory";

    private static final String LISTENER = "org.apache.activemq.transport.TransportListener";

    private ClassicClient() {}

    /**
     * A factory for this address, such as {@code failover:(tcp://host1:61616,tcp://host2:61616)}. Delays are sent as the library wants
     * them, as a property.
     */
    public static ConnectionFactory at(String uri) {
        return (ConnectionFactory) factory(FACTORY, uri);
    }

    /** The same for distributed transactions. */
    public static XAConnectionFactory xaAt(String uri) {
        return (XAConnectionFactory) factory(XA_FACTORY, uri);
    }

    private static Object factory(String kind, String uri) {
        try {
            return JakartaView.of(
                    Class.forName(kind).getConstructor(String.class).newInstance(uri));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("failed to use the ActiveMQ Classic client library", e);
        }
    }

    /** Whether this connection, session or other object is one of the library's. */
    public static boolean isOneOf(Object client) {
        return Proxy.isProxyClass(client.getClass());
    }

    /**
     * Has this run whenever the connection loses its node or has found the next one.
     *
     * @return false if the connection is another library's
     */
    public static boolean onInterruption(Connection connection, Runnable interrupted) {
        if (!isOneOf(connection)) {
            return false;
        }
        var classic = JakartaView.of(connection);
        var wasLost = new AtomicBoolean();
        try {
            var kind = Class.forName(LISTENER);
            var listener =
                    Proxy.newProxyInstance(kind.getClassLoader(), new Class<?>[] {kind}, (proxy, event, details) -> {
                        // it is also "resumed" when it connects first
                        var isLost = event.getName().equals("transportInterupted");
                        if (isLost || (event.getName().equals("transportResumed") && wasLost.get())) {
                            wasLost.set(true);
                            interrupted.run();
                        }
                        return null;
                    });
            classic.getClass().getMethod("addTransportListener", kind).invoke(classic, listener);
            return true;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("failed to use the ActiveMQ Classic client library", e);
        }
    }
}
