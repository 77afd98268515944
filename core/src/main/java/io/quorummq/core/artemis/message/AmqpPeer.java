/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message;

import org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport;
import org.apache.qpid.proton.engine.Connection;

/** The kind of program at the other end of an AMQP connection, according to the product that it names. */
public enum AmqpPeer {
    /** Artemis or QuorumMQ, which moves messages instead of sending new ones. */
    BROKER,
    /** A library of the AMQP JMS mapping, which states the kind of destination anew with each send. */
    JMS,
    OTHER;

    public static AmqpPeer of(Connection connection) {
        var properties = connection.getRemoteProperties();
        var product = properties == null ? "" : String.valueOf(properties.get(AmqpSupport.PRODUCT));
        if (product.endsWith("-artemis")) {
            return BROKER;
        }
        return product.contains("JMS") || product.contains("NMS") ? JMS : OTHER;
    }
}
