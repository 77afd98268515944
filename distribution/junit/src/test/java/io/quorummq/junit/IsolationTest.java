/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.jms.QuorumMqConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.ObjectMessage;
import java.io.Serializable;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the boundary between the class loaders, in an application that has its own copies of Artemis and Qpid JMS. */
final class IsolationTest {
    @RegisterExtension
    static final QuorumMqBroker broker = new QuorumMqBroker()
            .withBrokerXml(xml -> xml.replace(
                    "</broker-plugins>",
                    "<broker-plugin class-name='" + LoaderReportingPlugin.class.getName() + "'/></broker-plugins>"));

    @Test
    void applicationPluginRunsWithTheBrokersArtemis() {
        assertThat(System.getProperty(LoaderReportingPlugin.PROPERTY)).isEqualTo("quorummq");
    }

    @Test
    void testThreadKeepsItsContextClassLoader() {
        broker.restart();
        broker.advance(Duration.ZERO);

        assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(IsolationTest.class.getClassLoader());
    }

    @Test
    void connectionFactoryIsOfTheApplicationsAdapter() {
        assertThat(broker.connectionFactory()).isInstanceOf(QuorumMqConnectionFactory.class);
    }

    @Test
    void listenerReceivesObjectsOfTheApplicationsClasses() {
        var received = new CompletableFuture<Object>();
        try (var consumer = broker.isolatedConnectionFactory().createContext();
                var producer = broker.isolatedConnectionFactory().createContext()) {
            var queue = consumer.createQueue("objects");
            consumer.createConsumer(queue).setMessageListener(message -> {
                try {
                    received.complete(((ObjectMessage) message).getObject());
                } catch (JMSException e) {
                    received.completeExceptionally(e);
                }
            });

            producer.createProducer().send(queue, new Order("book"));

            assertThat(received).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(new Order("book"));
        }
    }

    private record Order(String item) implements Serializable {}
}
