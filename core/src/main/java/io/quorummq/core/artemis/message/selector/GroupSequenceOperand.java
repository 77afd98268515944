/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageBrokerAccessor;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.activemq.artemis.selector.filter.BinaryExpression;
import org.apache.activemq.artemis.selector.filter.ConstantExpression;
import org.apache.activemq.artemis.selector.filter.Expression;
import org.apache.activemq.artemis.selector.filter.FilterException;
import org.apache.activemq.artemis.selector.filter.Filterable;
import org.apache.activemq.artemis.selector.filter.PropertyExpression;
import org.apache.activemq.artemis.selector.filter.UnaryExpression;
import org.jspecify.annotations.Nullable;

/**
 * {@code JMSXGroupSeq} in a filter. In Artemis a missing one is 0 in an AMQP message and null in any other. Existing
 * comparisons rely on that, so only {@code IS NULL} treats both alike.
 */
final class GroupSequenceOperand extends PropertyExpression {
    private static final Pattern INTEGER = Pattern.compile("-?\\d{1,9}");

    private final boolean isTestedForNull;
    private final boolean isUsedAsNumber;

    GroupSequenceOperand(Expression parent) {
        super(MessageUtil.JMSXGROUPSEQ);
        isTestedForNull = JmsProperty.isNullTest(parent);
        isUsedAsNumber = parent instanceof BinaryExpression binary
                && (isNumber(binary.getLeft()) || isNumber(binary.getRight()));
    }

    private static boolean isNumber(Expression operand) {
        // The parser reads -1, which closes a group, as the negation of 1.
        return operand instanceof UnaryExpression sign
                ? sign.getExpressionSymbol().equals("-")
                : operand instanceof ConstantExpression constant && constant.getValue() instanceof Number;
    }

    @Override
    public @Nullable Object evaluate(Filterable filtered) throws FilterException {
        var value = sentValue(filtered);
        if (value == null) {
            return !isTestedForNull && JmsProperty.messageOf(filtered) instanceof AMQPMessage ? 0 : null;
        }
        // A STOMP producer can send the number only as text.
        return isUsedAsNumber
                        && value instanceof String text
                        && INTEGER.matcher(text).matches()
                ? Integer.valueOf(text)
                : value;
    }

    private @Nullable Object sentValue(Filterable filtered) throws FilterException {
        var value = super.evaluate(filtered);
        if (JmsProperty.messageOf(filtered) instanceof AMQPMessage amqp) {
            var fields = AMQPMessageBrokerAccessor.getCurrentProperties(amqp);
            return fields == null || fields.getGroupSequence() == null ? null : value;
        }
        if (value != null) {
            return value;
        }
        // OpenWire sends 0 for a missing number.
        var field = filtered.getProperty(Message.HDR_GROUP_SEQUENCE);
        return Integer.valueOf(0).equals(field) ? null : field;
    }
}
