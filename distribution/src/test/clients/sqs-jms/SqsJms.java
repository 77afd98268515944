/* SPDX-License-Identifier: Apache-2.0 */
import com.amazon.sqs.javamessaging.ProviderConfiguration;
import com.amazon.sqs.javamessaging.SQSConnection;
import com.amazon.sqs.javamessaging.SQSConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import software.amazon.awssdk.services.sqs.SqsClient;

/** Uses Amazon's JMS library on a FIFO queue, and then replies to one message of the queue "requests". */
void main() throws JMSException {
    var factory = new SQSConnectionFactory(new ProviderConfiguration(), SqsClient.create());
    try (var connection = factory.createConnection()) {
        connection.start();
        var session = connection.createSession(false, Session.CLIENT_ACKNOWLEDGE);
        useFifoQueue(connection, session);
        reply(connection, session);
    }
}

void useFifoQueue(SQSConnection connection, Session session) throws JMSException {
    var attributes = Map.of("FifoQueue", "true", "ContentBasedDeduplication", "true");
    var sqs = connection.getAmazonSQSClient();
    sqs.createQueue(request -> request.queueName("steps.fifo").attributesWithStrings(attributes));
    var queue = session.createQueue("steps.fifo");
    var producer = session.createProducer(queue);
    for (var text : List.of("first", "first", "second")) {
        var message = session.createTextMessage(text);
        message.setStringProperty("JMSXGroupID", "customer-7");
        producer.send(message);
    }
    var consumer = session.createConsumer(queue);
    for (var i = 0; i < 2; i++) {
        var message = (TextMessage) consumer.receive(30_000);
        IO.println(message.getText() + " of " + message.getStringProperty("JMSXGroupID"));
        message.acknowledge();
    }
}

void reply(SQSConnection connection, Session session) throws JMSException {
    var request = (TextMessage) session.createConsumer(session.createQueue("requests")).receive(30_000);
    var reply = session.createTextMessage("echo of " + request.getText());
    reply.setJMSCorrelationID(request.getJMSCorrelationID());
    for (var name : List.of("customer", "quantity", "cents", "weight")) {
        reply.setObjectProperty(name, request.getObjectProperty(name));
    }
    // A Boolean property of another protocol arrives as a string, which JMS converts.
    reply.setBooleanProperty("urgent", request.getBooleanProperty("urgent"));
    connection.getWrappedAmazonSQSClient().createQueue("replies");
    session.createProducer(session.createQueue("replies")).send(reply);
    request.acknowledge();
}
