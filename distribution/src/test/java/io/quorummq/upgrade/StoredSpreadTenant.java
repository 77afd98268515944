/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static io.quorummq.upgrade.StoredDataContract.WAIT;
import static io.quorummq.upgrade.StoredDataContract.received;
import static io.quorummq.upgrade.StoredDataContract.texts;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.InstanceDirectory;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;

/** A client that checks, and thereby consumes, the data that {@code FillLevel5.java} stored for a tenant on two shards. */
final class StoredSpreadTenant implements AutoCloseable {
    private static final String USER = "AKIDspread";
    private static final String KEY = "keyOfTheSpread";

    private final ActiveMQConnectionFactory factory;
    private final Connection connection;

    /** Connects to a loopback port, and waits until the tenant's shard accepts clients. */
    StoredSpreadTenant(int port) throws JMSException {
        factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port + "?useTopologyForLoadBalancing=false");
        connection =
                await().atMost(WAIT).ignoreExceptions().until(() -> factory.createConnection(USER, KEY), any -> true);
        connection.start();
    }

    void assertPreparedTransactionsCanBeCompleted() throws JMSException, XAException {
        for (var queue : List.of("spread.near-input", "spread.near-output", "spread.far-input", "spread.far-output")) {
            assertThat(received(connection, queue, 0)).isEmpty();
        }

        try (var xa = factory.createXAConnection(USER, KEY)) {
            var resource = xa.createXASession().getXAResource();
            var all = XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN;
            assertThat(resource.recover(all)).containsExactlyInAnyOrder(branch("to-commit"), branch("to-roll-back"));
            resource.commit(branch("to-commit"), false);
            resource.rollback(branch("to-roll-back"));
            assertThat(resource.recover(all)).isEmpty();
        }

        for (var side : List.of("spread.near", "spread.far")) {
            assertThat(texts(received(connection, side + "-output", 1))).containsExactly("to-commit");
            assertThat(texts(received(connection, side + "-input", 1))).containsExactly("to-roll-back");
        }
    }

    private static Xid branch(String name) {
        return new XidImpl("branch".getBytes(UTF_8), 1, ("spread-" + name).getBytes(UTF_8));
    }

    void assertSubscriptionResumes() throws JMSException {
        try (var session = connection.createSession()) {
            var topic = session.createTopic("spread.far-news");
            session.createProducer(topic).send(session.createTextMessage("new"));

            assertThat(texts(received(session.createSharedDurableConsumer(topic, "spread.reader"), 2)))
                    .containsExactly("old", "new");
        }
    }

    /** Checks the policy and the listener of {@code RecordedPlugin.java}, whose jar is in the given instances. */
    void assertPluginRuns(List<InstanceDirectory> homes) throws JMSException {
        try (var session = connection.createSession()) {
            var producer = session.createProducer(session.createQueue("spread.checked"));
            assertThatThrownBy(() -> producer.send(session.createTextMessage("rejected")))
                    .hasMessageContaining("the property region is missing");

            var message = session.createTextMessage("new");
            message.setStringProperty("region", "eu");
            producer.send(message);

            assertThat(received(connection, "spread.checked", 2))
                    .extracting(each -> each.getStringProperty("stamp"))
                    .containsExactly("spread AKIDspread old", "spread AKIDspread new");
            var event = " spread spread.checked " + message.getJMSMessageID();
            await().atMost(WAIT).untilAsserted(() -> assertThat(events(homes)).anyMatch(line -> line.endsWith(event)));
        }
    }

    private static List<String> events(List<InstanceDirectory> homes) throws IOException {
        var events = new ArrayList<String>();
        for (var home : homes) {
            var file = home.directory().resolve("log/events-1.txt");
            if (Files.exists(file)) {
                events.addAll(Files.readAllLines(file));
            }
        }
        return events;
    }

    @Override
    public void close() throws JMSException {
        try (factory) {
            connection.close();
        }
    }
}
