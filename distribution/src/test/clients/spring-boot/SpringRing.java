/* SPDX-License-Identifier: Apache-2.0 */
package ring;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.ExceptionListener;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.jms.DefaultJmsListenerContainerFactoryConfigurer;
import org.springframework.boot.jms.ConnectionFactoryUnwrapper;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.messaging.handler.annotation.SendTo;

/**
 * A Spring Boot application that knows nothing of shards. Its transacted listeners pass numbers around a ring of three queues and a
 * durable subscription, while it keeps asking itself for quotes. After the first byte of its standard input, the numbers
 * leave the ring for the queue {@code done}. All names end with the property {@code name}.
 */
@SpringBootApplication(proxyBeanMethods = false)
public class SpringRing {
    private static final long QUOTE_PAUSE_MILLIS = 200;

    private static volatile boolean isFinishing;

    @Value("${name}")
    private String name;

    @Value("${work-millis:40}")
    private long workMillis;

    public static void main(String[] arguments) throws Exception {
        var application = SpringApplication.run(SpringRing.class, arguments);
        var ring = application.getBean(SpringRing.class);
        var jms = application.getBean(JmsTemplate.class);
        new Thread(SpringRing::followInput).start();
        while (true) {
            ring.askForQuote(jms);
            Thread.sleep(QUOTE_PAUSE_MILLIS);
        }
    }

    private static void followInput() {
        try {
            while (System.in.read() >= 0) {
                isFinishing = true;
            }
        } catch (IOException e) {
            e.printStackTrace();
        }
        Runtime.getRuntime().halt(0);
    }

    private void askForQuote(JmsTemplate jms) {
        try {
            var reply = jms.sendAndReceive("shipping.quotes." + name, session -> session.createTextMessage("parcel"));
            System.out.println(reply == null ? "no quote" : "ring " + reply.getBody(String.class));
        } catch (JMSException | RuntimeException e) {
            System.out.println("no quote: " + e);
        }
    }

    /** Keeps a failed listener from closing the senders' connection, as docs/clients/spring-boot.md recommends. */
    @Bean
    @Primary
    static ExceptionListener jmsExceptionListener() {
        return error -> System.out.println("JMS connection failed: " + error);
    }

    @Bean
    static DefaultJmsListenerContainerFactory jmsListenerContainerFactory(
            DefaultJmsListenerContainerFactoryConfigurer configurer, ConnectionFactory connections) {
        var factory = new DefaultJmsListenerContainerFactory();
        configurer.configure(factory, ConnectionFactoryUnwrapper.unwrapCaching(connections));
        factory.setRecoveryInterval(500L);
        if (!(connections instanceof CachingConnectionFactory)) {
            // With XA and without a pool, Spring would connect for each message.
            factory.setCacheLevel(DefaultMessageListenerContainer.CACHE_CONNECTION);
        }
        return factory;
    }

    @Bean
    static DefaultJmsListenerContainerFactory topics(
            DefaultJmsListenerContainerFactoryConfigurer configurer,
            ConnectionFactory connections,
            @Value("${name}") String name) {
        var factory = jmsListenerContainerFactory(configurer, connections);
        factory.setPubSubDomain(true);
        factory.setSubscriptionDurable(true);
        factory.setClientId(name);
        return factory;
    }

    @JmsListener(destination = "billing.${name}")
    @SendTo("orders.${name}")
    public String bill(String number) throws InterruptedException {
        Thread.sleep(workMillis);
        return number;
    }

    @JmsListener(destination = "orders.${name}")
    @SendTo("shipping.${name}")
    public String order(String number) {
        return number;
    }

    @JmsListener(destination = "shipping.${name}")
    public void ship(String number, Session session) throws JMSException {
        try (var producer = session.createProducer(session.createTopic("orders.shipped." + name))) {
            producer.send(session.createTextMessage(number));
        }
    }

    @JmsListener(destination = "orders.shipped.${name}", subscription = "all", containerFactory = "topics")
    public void shipped(String number, Session session) throws JMSException {
        try (var producer = session.createProducer(session.createQueue((isFinishing ? "done." : "billing.") + name))) {
            producer.send(session.createTextMessage(number));
        }
        System.out.println("ring shipped " + number);
    }

    @JmsListener(destination = "shipping.quotes.${name}")
    public String quote(String article) {
        return "quoted " + article;
    }
}
