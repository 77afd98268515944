/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.message.convert.ContentTypes;
import io.quorummq.core.artemis.message.convert.CoreValueConverter;
import io.quorummq.core.artemis.message.convert.MqttFields;
import io.quorummq.core.message.ReservedProperties;
import java.util.Date;
import java.util.UUID;
import java.util.function.Function;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageSupport;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.activemq.artemis.selector.filter.BinaryExpression;
import org.apache.activemq.artemis.selector.filter.ConstantExpression;
import org.apache.activemq.artemis.selector.filter.Expression;
import org.apache.activemq.artemis.selector.filter.FilterException;
import org.apache.activemq.artemis.selector.filter.Filterable;
import org.apache.activemq.artemis.selector.filter.PropertyExpression;
import org.apache.qpid.proton.amqp.Decimal128;
import org.apache.qpid.proton.amqp.Decimal32;
import org.apache.qpid.proton.amqp.Decimal64;
import org.apache.qpid.proton.amqp.Symbol;
import org.jspecify.annotations.Nullable;

/** A property in a filter. It has the value that a JMS consumer sees, wherever the producer's protocol has stored it. */
final class JmsProperty extends PropertyExpression {
    JmsProperty(String name) {
        super(name);
    }

    /** Returns null if the filter is applied to something other than a message. */
    static @Nullable Message messageOf(Filterable filtered) {
        return ArtemisFields.FILTERED_MESSAGE.existsIn(filtered)
                ? (Message) ArtemisFields.FILTERED_MESSAGE.get(filtered)
                : null;
    }

    /** The parser turns {@code IS NULL} and {@code IS NOT NULL} into a comparison with a constant. */
    static boolean isNullTest(Expression comparison) {
        return comparison instanceof BinaryExpression binary
                && binary.getRight() instanceof ConstantExpression constant
                && constant.getValue() == null;
    }

    @Override
    public @Nullable Object evaluate(Filterable filtered) throws FilterException {
        var value = super.evaluate(filtered);
        if (value == null) {
            return switch (getName()) {
                case AMQPMessageSupport.JMS_AMQP_CONTENT_TYPE -> read(filtered, ContentTypes::of);
                case MessageUtil.CORRELATIONID_HEADER_NAME_STRING -> read(filtered, MqttFields::correlationId);
                default ->
                    ReservedProperties.contains(getName())
                            ? null
                            : read(
                                    filtered,
                                    message ->
                                            MqttFields.userProperties(message).get(getName()));
            };
        }
        var isOfAmqpOnly = value instanceof Symbol
                || value instanceof UUID
                || value instanceof Date
                || value instanceof Decimal32
                || value instanceof Decimal64
                || value instanceof Decimal128;
        return isOfAmqpOnly ? CoreValueConverter.of(value) : value;
    }

    private static @Nullable Object read(Filterable filtered, Function<Message, @Nullable Object> field) {
        var message = messageOf(filtered);
        return message == null ? null : field.apply(message);
    }
}
