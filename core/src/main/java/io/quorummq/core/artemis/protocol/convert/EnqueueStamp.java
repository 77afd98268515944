/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.convert;

import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.reader.MessageUtil;

/**
 * Names the message property in which the broker records the time at which a message was enqueued. It is not meant for
 * consumers.
 */
public final class EnqueueStamp {
    /**
     * The property name. Artemis hides names with this prefix from JMS applications, both in its core client and in its
     * conversion to AMQP.
     */
    public static final SimpleString PROPERTY =
            SimpleString.of(MessageUtil.CONNECTION_ID_PROPERTY_NAME + "_QMQ_ENQUEUED");

    private EnqueueStamp() {}
}
