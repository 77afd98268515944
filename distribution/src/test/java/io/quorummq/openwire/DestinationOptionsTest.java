/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.WarningCapture;
import io.quorummq.core.artemis.openwire.UnsupportedClassicFeatures;
import java.beans.Introspector;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.ProducerInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that no destination option of ActiveMQ Classic is ignored without a warning. */
final class DestinationOptionsTest {
    /** {@link OpenWireTest} covers these. */
    private static final List<String> WORKING = List.of(
            "consumer.exclusive",
            "consumer.prefetchSize",
            "consumer.selector",
            "consumer.browser",
            "consumer.priority");

    /** The library or Artemis implements these. */
    private static final List<String> UNTOUCHED =
            List.of("consumer.noLocal", "consumer.optimizedAcknowledge", "producer.windowSize");

    /** These choose a thread of the Classic broker, belong to its networks, or are the library's own state. */
    private static final List<String> WITHOUT_MEANING = List.of(
            "consumer.dispatchAsync",
            "producer.dispatchAsync",
            "consumer.networkSubscription",
            "consumer.noRangeAcks",
            "consumer.clientId",
            "consumer.subscriptionName",
            "consumer.currentPrefetchSize",
            "consumer.lastDeliveredSequenceId");

    private static final Map<String, String> REPORTED =
            Map.of("consumer.retroactive", "true", "consumer.maximumPendingMessageLimit", "10");

    @RegisterExtension
    static final SharedOpenWireNode NODE = new SharedOpenWireNode();

    @Test
    void everyOptionOfTheLibraryIsClassified() {
        var classified = Stream.of(WORKING, UNTOUCHED, WITHOUT_MEANING, List.copyOf(REPORTED.keySet()))
                .flatMap(List::stream);

        assertThat(Stream.concat(
                        optionsOf("consumer.", ConsumerInfo.class), optionsOf("producer.", ProducerInfo.class)))
                .containsExactlyInAnyOrderElementsOf(classified.toList());
    }

    @Test
    void unsupportedFeaturesAreAcceptedWithAWarning() throws Exception {
        try (var log = new WarningCapture(UnsupportedClassicFeatures.class.getName());
                var connection = NODE.classic("")) {
            var session = connection.createSession();
            session.createConsumer(session.createTopic("supported.>"));
            session.createConsumer(session.createQueue("Consumer.supported.VirtualTopic.supported.>"));

            for (var option : REPORTED.entrySet()) {
                session.createConsumer(session.createQueue("supported?" + option));
                session.createConsumer(session.createTopic("reported?" + option));
                assertThat(log.linesWith(option.getKey()))
                        .singleElement()
                        .asString()
                        .contains("topic://reported");
            }
            session.createConsumer(session.createTopic("ActiveMQ.Advisory.Queue"));

            assertThat(log.linesWith("Advisory.Queue"))
                    .singleElement()
                    .asString()
                    .contains("DestinationSource");
            assertThat(log.linesWith("://supported")).isEmpty();
        }
    }

    @Test
    void wildcardQueueIsRejectedUnlessItWasCreated() throws Exception {
        try (var connection = NODE.classic("")) {
            connection.start();
            var session = connection.createSession();

            for (var name : List.of("undrained.>", "undrained.*", "supported,undrained.>")) {
                assertThatThrownBy(() -> session.createConsumer(session.createQueue(name)))
                        .hasMessageContaining("list their names with commas");
            }

            var copies = session.createQueue("copied.*");
            session.createProducer(copies).close();
            var consumer = session.createConsumer(copies);
            session.createProducer(session.createQueue("copied.eu")).send(session.createTextMessage("order"));
            assertThat(consumer.receive(30_000)).isNotNull();
        }
    }

    /** The library passes an option to the setter of the same name. */
    private static Stream<String> optionsOf(String prefix, Class<?> command) {
        return Stream.of(command.getDeclaredMethods())
                .filter(method -> method.getName().startsWith("set"))
                .filter(setter ->
                        setter.getParameterTypes()[0].isPrimitive() || setter.getParameterTypes()[0] == String.class)
                .map(setter ->
                        prefix + Introspector.decapitalize(setter.getName().substring(3)));
    }
}
