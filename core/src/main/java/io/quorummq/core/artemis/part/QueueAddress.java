/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.part;

import io.quorummq.core.message.QueueName;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;

/** The Artemis address of a CMQ queue. The queue there is named like its address, and so is what is stored of it by name. */
public final class QueueAddress {
    private QueueAddress() {}

    /** Where messages for the queue of this name go. */
    public static SimpleString of(QueueName name) {
        return SimpleString.of(name.address());
    }

    /** What CMQ callers name the queue at this address, if CMQ's grammar lets them name it. */
    public static Optional<QueueName> nameOf(SimpleString address) {
        return QueueName.at(address.toString());
    }

    /** The queue at this address as CMQ callers make it: it stays when nobody uses it. */
    public static QueueConfiguration queue(SimpleString address) {
        return QueueConfiguration.of(address)
                .setAddress(address)
                .setRoutingType(RoutingType.ANYCAST)
                .setDurable(true)
                .setAutoDelete(false)
                .setAutoCreateAddress(true);
    }
}
