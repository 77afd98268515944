/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Provides access to an OpenWire connection. It uses reflection, because this module does not depend on the OpenWire
 * classes.
 */
record OpenWireClient(RemotingConnection connection) {
    /** Returns whether this client has generated the name, which then begins with its connection id. */
    boolean hasGenerated(SimpleString name) throws ReflectiveOperationException {
        return name.toString().startsWith(call(call(connection, "getContext"), "getConnectionId") + ":");
    }

    /**
     * Sends an error to the exception listener of a client that has reconnected. Such a client ignores the responses to
     * the commands with which it restores its consumers.
     */
    void reportIfReconnected(ActiveMQException error) throws ReflectiveOperationException {
        if ((boolean) call(call(connection, "getContext"), "isReconnect")) {
            connection
                    .getClass()
                    .getMethod("serviceException", Throwable.class)
                    .invoke(connection, new IllegalStateException(error.getMessage()));
        }
    }

    private static Object call(Object target, String getter) throws ReflectiveOperationException {
        return target.getClass().getMethod(getter).invoke(target);
    }
}
