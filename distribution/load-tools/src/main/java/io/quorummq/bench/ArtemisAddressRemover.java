/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;

/** Deletes a queue or topic through Artemis' management address, because JMS has no operation for that. */
record ArtemisAddressRemover(Connection connection) {
    private static final long RESPONSE_MILLIS_MAX = 10_000;
    private static final String ADDRESS_DOES_NOT_EXIST = "AMQ229203";

    /** Deletes the address with its queues and messages, if it exists. */
    void delete(String address) throws JMSException {
        try (var session = connection.createSession(Session.AUTO_ACKNOWLEDGE)) {
            var replies = session.createTemporaryQueue();
            var consumer = session.createConsumer(replies);
            var name = String.valueOf(JsonStringEncoder.getInstance().quoteAsString(address));
            var request = session.createTextMessage("[\"" + name + "\",true]");
            request.setStringProperty("_AMQ_ResourceName", "broker");
            request.setStringProperty("_AMQ_OperationName", "deleteAddress");
            request.setJMSReplyTo(replies);
            session.createProducer(session.createQueue("activemq.management")).send(request);
            var reply = consumer.receive(RESPONSE_MILLIS_MAX);
            if (reply == null) {
                throw new JMSException("no response from activemq.management in " + RESPONSE_MILLIS_MAX + " ms");
            }
            if (!reply.getBooleanProperty("_AMQ_OperationSucceeded")) {
                var reason = reply instanceof TextMessage text ? String.valueOf(text.getText()) : "request rejected";
                if (!reason.contains(ADDRESS_DOES_NOT_EXIST)) {
                    throw new JMSException(reason);
                }
            }
        }
    }
}
