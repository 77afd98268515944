import jakarta.jms.JMSContext;
import org.apache.qpid.jms.JmsConnectionFactory;

void main() {
    var env = System.getenv();
    var host = env.getOrDefault("QUORUMMQ_HOST", "127.0.0.1");
    var port = env.getOrDefault("QUORUMMQ_AMQP_PORT", "5672");
    var factory = new JmsConnectionFactory("amqp://" + host + ":" + port + "?jms.redeliveryPolicy.maxRedeliveries=9");

    try (var context = factory.createContext(
            env.get("QUORUMMQ_SECRET_ID"), env.get("QUORUMMQ_SECRET_KEY"), JMSContext.CLIENT_ACKNOWLEDGE)) {
        var queue = context.createQueue("orders");
        context.createProducer().send(queue, "Hello from JMS"); // Returns when the message is stored.

        var body = context.createConsumer(queue).receiveBody(String.class, 30_000);
        IO.println("Received: " + body);
        context.acknowledge(); // Without this, the message is redelivered.
    }
}
