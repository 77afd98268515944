/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.jms.management.JMSManagementHelper;

/** Calls Artemis' management operations of a resource such as {@code queue.orders}, as a JMS application does. */
public record ManagementClient(ProtocolTestClients clients, String resource) {
    /** Returns the result of an operation, or throws an {@link IllegalStateException} with the broker's error. */
    public Object call(String operation, Object... arguments) throws Exception {
        try (var session = clients.session(Protocol.CORE)) {
            var replies = session.createTemporaryQueue();
            var request = session.createMessage();
            JMSManagementHelper.putOperationInvocation(request, resource, operation, arguments);
            request.setJMSReplyTo(replies);
            session.createProducer(session.createQueue("activemq.management")).send(request);
            var reply = session.createConsumer(replies).receive(20_000);
            if (!JMSManagementHelper.hasOperationSucceeded(reply)) {
                throw new IllegalStateException(reply.getBody(String.class));
            }
            return JMSManagementHelper.getResult(reply);
        }
    }

    public long number(String operation, Object... arguments) throws Exception {
        return ((Number) call(operation, arguments)).longValue();
    }

    /** Returns one field of each message that the operation lists. */
    public List<Object> list(String field, String operation, Object... arguments) throws Exception {
        return Stream.of((Object[]) call(operation, arguments))
                .<Object>map(message -> ((Map<?, ?>) message).get(field))
                .toList();
    }
}
