/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.qpid.proton.amqp.Symbol;

/** The properties that the broker adds to stored messages for its own use. */
public final class InternalProperties {
    /** Artemis hides names with this prefix from core and AMQP clients, but not from those of other protocols. */
    public static final String PREFIX = MessageUtil.CONNECTION_ID_PROPERTY_NAME + "_QMQ_";

    /** The property in which the broker records when a message arrived. It is not meant for consumers. */
    public static final SimpleString ENQUEUED = SimpleString.of(PREFIX + "ENQUEUED");

    /** The property in which a published message may record the address of its topic. */
    public static final SimpleString TOPIC = SimpleString.of(PREFIX + "TOPIC");

    /** The AMQP message annotation of the SQS API. Unlike a property of the broker, it counts toward the message's memory. */
    public static final Symbol SQS_ANNOTATION = Symbol.valueOf("x-opt-quorummq-sqs");

    private InternalProperties() {}
}
