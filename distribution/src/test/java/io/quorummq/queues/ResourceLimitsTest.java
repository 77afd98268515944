/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.queues.SharedTenantNode.Jms;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the resource limits of a node that {@code broker.xml} sets, as seen by OpenWire clients, the CMQ API and the
 * metrics.
 */
@Timeout(120)
final class ResourceLimitsTest {
    private static final String PLUGIN = """
            QueuePlugin">
              <property key="queues-max" value="10"/>
              <property key="connection-queues-max" value="1"/>
              <property key="connections-max" value="1"/>
              <property key="connection-sessions-max" value="4"/>
              <property key="connection-links-max" value="2"/>
              <property key="transaction-bytes-max" value="20000"/>
            </broker-plugin>""";

    @Test
    void everyErrorNamesItsLimit(@TempDir Path directory) throws Exception {
        try (var shared = new SharedTenantNode(directory, xml -> xml.replace("QueuePlugin\"/>", PLUGIN))) {
            var user = shared.user("default", "");
            var connection = user.connect(Jms.OPENWIRE);
            connection.start();
            var session = connection.createSession(true, Session.SESSION_TRANSACTED);
            var queue = session.createQueue("orders");
            var producer = session.createProducer(queue);
            var consumer = session.createConsumer(queue);
            session.createTemporaryQueue();

            assertRejected(() -> user.connect(Jms.OPENWIRE).start(), "(connections-max=1");
            assertRejected(session::createTemporaryQueue, "connection-queues-max=1");
            assertRejected(() -> session.createProducer(queue), "connection-links-max=2");
            assertRejected(() -> session.createConsumer(queue), "connection-links-max=2");
            connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var surplus = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            assertRejected(() -> surplus.createProducer(queue), "connection-sessions-max=4");

            for (var i = 0; i < 100; i++) {
                producer.send(session.createTextMessage("rolled back"));
            }
            assertThatThrownBy(session::commit).hasMessageContaining("(transaction-bytes-max=20000");
            producer.send(session.createTextMessage("committed"));
            session.commit();
            assertThat(SharedTenantNode.text(consumer)).isEqualTo("committed");

            var created = 0;
            while (user.outcome("CreateQueue queueName=q" + created).equals("ok")) {
                created++;
            }
            assertThat(user.outcome("CreateQueue queueName=one-more")).isEqualTo("4450/10220");
            assertThatThrownBy(() -> user.call("CreateTopic topicName=news")).hasMessageContaining("(queues-max=10");
            assertThat(shared.errorOf("queue create one-more")).contains("(queues-max=10");
            assertThat(metrics(shared))
                    .contains(
                            "quorummq_limit_used{limit=\"queues-max\"} 10.0",
                            "quorummq_limit_max{limit=\"queues-max\"} 10.0",
                            "quorummq_limit_rejections_total{limit=\"connection-links-max\"} 2.0");

            shared.closeClients();
            await().untilAsserted(() -> assertThat(metrics(shared))
                    .contains(
                            "quorummq_limit_used{limit=\"connections-max\"} 0.0",
                            "quorummq_limit_used{limit=\"sessions-max\"} 0.0",
                            "quorummq_limit_used{limit=\"links-max\"} 0.0",
                            "quorummq_limit_used{limit=\"transactions-max\"} 0.0"));
        }
    }

    private static void assertRejected(ThrowingCallable request, String setting) {
        assertThatThrownBy(request)
                .isInstanceOf(ResourceAllocationException.class)
                .hasMessageContaining(setting);
    }

    private static String metrics(SharedTenantNode shared) throws Exception {
        var uri = URI.create("http://127.0.0.1:" + shared.node.port(Port.ADMIN) + "/metrics");
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
                .body();
    }
}
