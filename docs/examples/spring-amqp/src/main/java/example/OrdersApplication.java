package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.springframework.amqp.client.AmqpClient;
import org.springframework.amqp.client.AmqpConnectionFactory;
import org.springframework.amqp.client.listener.AcknowledgingProtonDeliveryListener;
import org.springframework.amqp.client.listener.AmqpMessageListenerContainer;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.amqp.autoconfigure.ConnectionOptionsCustomizer;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class OrdersApplication {
    public static void main(String[] args) {
        SpringApplication.run(OrdersApplication.class, args);
    }

    @Bean
    ConnectionOptionsCustomizer reconnect() {
        return options -> options.reconnectOptions().reconnectEnabled(true).maxReconnectDelay(1000);
    }

    @Bean
    ApplicationRunner sendOne(AmqpClient amqp) {
        // The future completes when the message is stored.
        return arguments -> amqp.to("orders").body("Hello from Spring AMQP").send().get();
    }

    @Bean
    AmqpMessageListenerContainer receiver(AmqpConnectionFactory connections) {
        AcknowledgingProtonDeliveryListener listener = (delivery, acknowledgment) -> {
            // Spring sends bytes, and other clients may send text.
            Object body = delivery.message().body();
            System.out.println("Received: " + (body instanceof byte[] bytes ? new String(bytes, UTF_8) : body));
            acknowledgment.acknowledge();
        };
        var container = new AmqpMessageListenerContainer(connections);
        container.setQueueNames("orders");
        container.setupMessageListener(listener);
        container.setAutoAccept(false); // Otherwise a message is accepted before it is processed.
        container.setErrorHandler(Throwable::printStackTrace); // Otherwise an exception stops the consumer.
        return container;
    }
}
