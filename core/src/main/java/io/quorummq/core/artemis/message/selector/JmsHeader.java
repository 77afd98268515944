/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import io.quorummq.core.artemis.message.convert.DeliveryModes;
import java.util.Map;
import org.apache.activemq.artemis.api.core.FilterConstants;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.activemq.artemis.selector.filter.Expression;
import org.apache.activemq.artemis.selector.filter.FilterException;
import org.apache.activemq.artemis.selector.filter.Filterable;
import org.apache.activemq.artemis.selector.filter.PropertyExpression;
import org.jspecify.annotations.Nullable;

/**
 * A header field in a filter, under its JMS name. Artemis translates these names only for some consumers, and a stored
 * filter must keep its text, because a client deletes a subscription whose filter differs from its own.
 */
final class JmsHeader extends PropertyExpression {
    private static final String JMS_DELIVERY_MODE = "JMSDeliveryMode";
    private static final String DURABLE = FilterConstants.ACTIVEMQ_DURABLE.toString();
    private static final Map<String, SimpleString> FIELDS = Map.of(
            JMS_DELIVERY_MODE,
            FilterConstants.ACTIVEMQ_DURABLE,
            DURABLE,
            FilterConstants.ACTIVEMQ_DURABLE,
            "JMSPriority",
            FilterConstants.ACTIVEMQ_PRIORITY,
            "JMSTimestamp",
            FilterConstants.ACTIVEMQ_TIMESTAMP,
            "JMSExpiration",
            FilterConstants.ACTIVEMQ_EXPIRATION,
            "JMSXGroupID",
            FilterConstants.ACTIVEMQ_GROUP_ID);

    private final SimpleString field;

    private JmsHeader(String name, SimpleString field) {
        super(name);
        this.field = field;
    }

    /** Returns the operand itself unless it names a header field or a property. */
    static Expression correct(Expression operand, Expression parent, String operator) {
        if (!(operand instanceof PropertyExpression property)) {
            return operand;
        }
        var name = property.getName();
        if (MessageIdOperand.replaces(name, parent)) {
            return new MessageIdOperand(name, parent, operator);
        }
        if (name.equals(MessageUtil.JMSXGROUPSEQ)) {
            return new GroupSequenceOperand(parent);
        }
        var field = FIELDS.get(name);
        return field == null ? new JmsProperty(name) : new JmsHeader(name, field);
    }

    @Override
    public @Nullable Object evaluate(Filterable message) throws FilterException {
        if (getName().equals(DURABLE)) {
            return isPersistent(message) ? "DURABLE" : "NON_DURABLE";
        }
        if (getName().equals(JMS_DELIVERY_MODE)) {
            return isPersistent(message) ? "PERSISTENT" : "NON_PERSISTENT";
        }
        return message.getProperty(field);
    }

    /** Returns the mode that the producer chose. The engine stores most messages as durable. */
    private boolean isPersistent(Filterable message) {
        return "DURABLE".equals(message.getProperty(field))
                && message.getProperty(DeliveryModes.NON_PERSISTENT) == null;
    }
}
