/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import io.quorummq.core.message.QueueName;
import java.util.Collection;
import java.util.List;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.utils.CompositeAddress;

/** Maps queue names to Artemis addresses. The Artemis queue has the same name as its address. */
public final class QueueAddress {
    private QueueAddress() {}

    /** Returns the address of the named queue. */
    public static SimpleString of(QueueName name) {
        return SimpleString.of(name.address());
    }

    /** Returns the configuration of a queue created through the CMQ API, which is durable and is not auto-deleted. */
    public static QueueConfiguration queue(SimpleString address) {
        return QueueConfiguration.of(address)
                .setAddress(address)
                .setRoutingType(RoutingType.ANYCAST)
                .setDurable(true)
                .setAutoDelete(false)
                .setAutoCreateAddress(true);
    }

    /** Returns the queues and diverts to which the messages for an address or a qualified queue name can be routed. */
    public static Collection<Binding> bindingsOf(ActiveMQServer server, SimpleString address) {
        try {
            var bindings =
                    server.getPostOffice().lookupBindingsForAddress(CompositeAddress.extractAddressName(address));
            return bindings == null ? List.of() : bindings.getBindings();
        } catch (Exception e) {
            throw new IllegalStateException("failed to look up the queues of address " + address, e);
        }
    }
}
