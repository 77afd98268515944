/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.XAConnectionFactory;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicBoolean;

/** Creates OpenWire connections with the ActiveMQ Classic client library, which supports only {@code javax.jms}. */
public final class ClassicClient {
    private static final String FACTORY = "org.apache.activemq.ActiveMQConnectionFactory";
    private static final String XA_FACTORY = "org.apache.activemq.ActiveMQXAConnectionFactory";

    private static final String LISTENER = "org.apache.activemq.transport.TransportListener";

    private ClassicClient() {}

    /**
     * Returns a connection factory for a URI such as {@code failover:(tcp://host1:61616,tcp://host2:61616)}. Delivery
     * delays are sent as a message property, as the library requires.
     */
    public static ConnectionFactory at(String uri) {
        return (ConnectionFactory) factory(FACTORY, uri);
    }

    /** Returns an XA connection factory for the given URI. */
    public static XAConnectionFactory xaAt(String uri) {
        return (XAConnectionFactory) factory(XA_FACTORY, uri);
    }

    private static Object factory(String kind, String uri) {
        try {
            return JmsNamespaceProxy.of(
                    Class.forName(kind).getConstructor(String.class).newInstance(uri));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "failed to use the ActiveMQ Classic client library for OpenWire; check that it is on the "
                            + "class path",
                    e);
        }
    }

    /** Returns whether the given connection, session or other JMS object belongs to the ActiveMQ Classic library. */
    public static boolean isClassicObject(Object client) {
        return Proxy.isProxyClass(client.getClass());
    }

    /**
     * Registers a task that runs whenever the connection is interrupted or has reconnected.
     *
     * @return false if the connection belongs to another library
     */
    public static boolean onInterruption(Connection connection, Runnable interrupted) {
        if (!isClassicObject(connection)) {
            return false;
        }
        var classic = JmsNamespaceProxy.of(connection);
        var wasLost = new AtomicBoolean();
        try {
            var kind = Class.forName(LISTENER);
            var listener =
                    Proxy.newProxyInstance(kind.getClassLoader(), new Class<?>[] {kind}, (proxy, event, details) -> {
                        // The library also reports "resumed" for the initial connection.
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
            throw new IllegalStateException(
                    "failed to use the ActiveMQ Classic client library for OpenWire; check that it is on the "
                            + "class path",
                    e);
        }
    }
}
