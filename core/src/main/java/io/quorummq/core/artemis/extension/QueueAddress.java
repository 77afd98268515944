/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import io.quorummq.core.message.QueueName;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;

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
}
