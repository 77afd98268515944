/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.queues.SharedTenantNode.User;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the rejection of a non-persistent OpenWire send, which gets no response, does not go unnoticed. */
@Tag("slow")
final class UnconfirmedOpenWireSendsTest extends SharedNodeTestBase {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Override
    String brokerXml(String usual) {
        return usual.replace("</address-settings>", """
                <address-setting match="missing"><auto-create-queues>false</auto-create-queues>
                <auto-create-addresses>false</auto-create-addresses></address-setting>
                <address-setting match="full"><max-size-messages>1</max-size-messages>
                <address-full-policy>FAIL</address-full-policy></address-setting>
                </address-settings>""");
    }

    @Test
    void oversizedMessageBecomesADeadLetter() throws Exception {
        var user = shared.user("default", "--role=quorummq-admin");
        user.call("CreateQueue queueName=small maxMsgSize=1024");
        try (var connection = connect(user)) {
            connection.start();
            var session = connection.createSession();
            var letters = session.createConsumer(session.createQueue("DLQ"));
            for (var bytes : List.of(2000, 600_000)) {
                send(connection, "small", "x".repeat(bytes));

                var letter = letters.receive(PATIENCE.toMillis());
                assertThat(((jakarta.jms.TextMessage) letter).getText().length())
                        .isEqualTo(bytes);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--send=other, DLQ, permission",
        "--role=quorummq-admin, full, is full",
        "--role=quorummq-admin, missing, exist"
    })
    void otherRejectionsEndTheConnection(String grant, String queue, String reason) throws Exception {
        // The node closes this connection, after which closing it here would fail.
        var connection = connect(shared.user("default", grant));
        var failure = new CompletableFuture<JMSException>();
        connection.setExceptionListener(failure::complete);

        await().atMost(PATIENCE).ignoreExceptions().until(() -> {
            if (!failure.isDone()) {
                send(connection, queue, "text");
            }
            return failure.isDone();
        });

        assertThat(failure.join().getMessage()).containsAnyOf(reason, "EOFException", "reset", "Broken pipe");
    }

    private Connection connect(User user) throws JMSException {
        return ClassicClient.at("tcp://127.0.0.1:" + shared.node.port(Port.CORE) + "?jms.watchTopicAdvisories=false")
                .createConnection(user.id, SharedTenantNode.KEY);
    }

    private static void send(Connection connection, String queue, String body) throws JMSException {
        var session = connection.createSession();
        session.createProducer(null)
                .send(
                        session.createQueue(queue),
                        session.createTextMessage(body),
                        DeliveryMode.NON_PERSISTENT,
                        Message.DEFAULT_PRIORITY,
                        0);
    }
}
