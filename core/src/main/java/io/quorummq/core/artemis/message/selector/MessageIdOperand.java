/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.message.convert.RequestIdTranslator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.FilterConstants;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageIdHelper;
import org.apache.activemq.artemis.selector.filter.Expression;
import org.apache.activemq.artemis.selector.filter.FilterException;
import org.apache.activemq.artemis.selector.filter.Filterable;
import org.apache.activemq.artemis.selector.filter.PropertyExpression;
import org.jspecify.annotations.Nullable;

/**
 * The message id in a comparison. Client libraries show different ids for one message, and an application selects by the one
 * that it has seen. An equality or a list therefore matches if it names any of them.
 */
final class MessageIdOperand extends PropertyExpression {
    /** Artemis translates the JMS name to the second one, or for ActiveMQ Classic consumers to the third. */
    private static final Set<String> NAMES =
            Set.of("JMSMessageID", FilterConstants.ACTIVEMQ_USERID.toString(), OpenWire.MESSAGE_ID);

    private static final Set<String> EQUALITIES = Set.of("=", "IN", "NOT IN");

    private final Expression comparison;
    private final String operator;

    MessageIdOperand(String name, Expression comparison, String operator) {
        super(name);
        this.comparison = comparison;
        this.operator = operator;
    }

    /** Consumers also see the third name as a property, whose presence marks the messages of ActiveMQ Classic clients. */
    static boolean replaces(String name, Expression comparison) {
        return NAMES.contains(name) && !(name.equals(OpenWire.MESSAGE_ID) && JmsProperty.isNullTest(comparison));
    }

    @Override
    public @Nullable Object evaluate(Filterable filtered) throws FilterException {
        if (filtered instanceof Candidate candidate) {
            return candidate.id();
        }
        var own = super.evaluate(filtered);
        var stored = filtered.getProperty(FilterConstants.ACTIVEMQ_USERID);
        if (EQUALITIES.contains(operator)) {
            for (var id : idsOf(JmsProperty.messageOf(filtered), stored)) {
                if (Boolean.valueOf(!operator.equals("NOT IN"))
                        .equals(comparison.evaluate(new Candidate(filtered, id)))) {
                    return id;
                }
            }
        }
        return own == null ? stored : own;
    }

    private static List<String> idsOf(@Nullable Message message, @Nullable Object stored) {
        var ids = Stream.<@Nullable Object>builder().add(stored);
        if (message != null) {
            ids.add(message.getObjectProperty(OpenWire.MESSAGE_ID));
            if (!(message instanceof AMQPMessage)) {
                ids.add(message.getObjectProperty(FilterConstants.NATIVE_MESSAGE_ID));
            } else if (message.getUserID() != null) {
                ids.add(AMQPMessageIdHelper.INSTANCE.toMessageIdString(message.getUserID()));
                ids.add("ID:" + RequestIdTranslator.substituteFor(message.getUserID()));
            }
        }
        return ids.build().filter(Objects::nonNull).map(String::valueOf).toList();
    }

    /** A message with one of its ids. */
    private record Candidate(Filterable message, String id) implements Filterable {
        @Override
        public <T> T getBodyAs(Class<T> type) throws FilterException {
            return message.getBodyAs(type);
        }

        @Override
        public Object getProperty(SimpleString name) {
            return message.getProperty(name);
        }

        @Override
        public Object getLocalConnectionId() {
            return message.getLocalConnectionId();
        }
    }
}
