/* SPDX-License-Identifier: Apache-2.0 */
package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorummq.cmqclient.CmqRefusal;
import io.quorummq.cmqclient.Listing;
import io.quorummq.cmqclient.ReceivedMessage;
import io.quorummq.cmqclient.Row;
import io.quorummq.core.CmqError;
import io.quorummq.junit.QuorumMqBroker;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the extension's own clients, whose libraries the application does not have. */
class ExtensionClientsTest {
    @RegisterExtension
    static final QuorumMqBroker broker = new QuorumMqBroker();

    @Test
    void delayedJmsMessageReachesTheCmqClientAfterARestart() {
        broker.cmq().createQueue("reminders", Map.of()).join();
        try (var jms = broker.connectionFactory().createContext()) {
            jms.createProducer()
                    .setDeliveryDelay(Duration.ofHours(1).toMillis())
                    .send(jms.createQueue("reminders"), "renew");
        }

        broker.restart();
        broker.advance(Duration.ofHours(1));

        assertThat(broker.cmq().receiveMessage("reminders", Duration.ZERO).join())
                .map(ReceivedMessage::body)
                .hasValue("renew");
    }

    @Test
    void cmqErrorFailsTheCallWithTheReleasedException() {
        var failure = assertThrows(
                CompletionException.class,
                () -> broker.cmq().answer("GetQueueAttributes", Map.of("queueName", "missing")));

        assertThat(failure).hasCauseExactlyInstanceOf(CmqRefusal.class);
        assertThat(((CmqRefusal) failure.getCause()).code()).isEqualTo(4440);
        assertThat(CmqRefusal.is(failure, CmqError.QUEUE_NOT_FOUND)).isTrue();
        assertThat(CmqRefusal.isTransient(failure)).isFalse();
    }

    @Test
    void responsesCanBeReadWithTheReleasedClasses() {
        broker.cmq().createQueue("listed-1", Map.of()).join();
        broker.cmq().createQueue("listed-2", Map.of()).join();
        var search = Map.of("searchWord", "listed");

        Row response = broker.cmq().answer("ListQueue", search);
        Listing.Listed first = Listing.CMQ_QUEUES.first(1, broker.cmq(), search);

        assertThat(response.number("totalCount")).isEqualTo(2);
        assertThat(response.rows("queueList").stream().map(row -> row.text("queueName")))
                .containsExactlyInAnyOrder("listed-1", "listed-2");
        assertThat(Listing.CMQ_QUEUES.all(broker.cmq(), search)).hasSize(2);
        assertThat(first.rows()).hasSize(1);
    }
}
