/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a full address that cannot page also rejects CMQ sends, and that no dead letter is lost to it. */
final class FullAddressTest {
    private static final int BODY_BYTES = 1000;
    private static final int ADDRESS_BYTES_MAX = 100_000;
    private static final String DLQ = "DLQ";

    @TempDir
    Path home;

    @Test
    void cmqSendIsRejectedByBlockedAddressUntilSpaceIsFree() {
        try (var engine = TestEngine.with(
                home,
                "<address-full-policy>BLOCK</address-full-policy><max-size-bytes>" + ADDRESS_BYTES_MAX
                        + "</max-size-bytes>")) {
            engine.create();

            var refusal = catchThrowableOfType(CmqException.class, () -> {
                for (var sent = 0; sent < ADDRESS_BYTES_MAX / BODY_BYTES; sent++) {
                    engine.send("x".repeat(BODY_BYTES));
                }
            });

            assertThat(refusal.error()).isEqualTo(CmqError.TOO_MANY_MESSAGES);
            engine.take("orders", Math.toIntExact(engine.counts("orders").active()));
            await().atMost(Duration.ofSeconds(10)).ignoreExceptions().untilAsserted(() -> engine.send("welcome"));
        }
    }

    @Test
    void messageStaysWhenDeadLetterQueueWouldDropIt() throws Exception {
        try (var engine = TestEngine.with(home, "<max-delivery-attempts>1</max-delivery-attempts>");
                var clients = new ProtocolTestClients(engine)) {
            var server = engine.server();
            server.getAddressSettingsRepository()
                    .addMatch(
                            DLQ,
                            new AddressSettings()
                                    .setAddressFullMessagePolicy(AddressFullMessagePolicy.DROP)
                                    .setMaxSizeBytes(ADDRESS_BYTES_MAX));
            while (!server.locateQueue(DLQ).getPagingStore().isFull()) {
                clients.send(Protocol.CORE, DLQ, "x".repeat(BODY_BYTES));
            }
            clients.send(Protocol.CORE, "jobs", "poisoned");

            try (var session = clients.session(Protocol.CORE, Session.SESSION_TRANSACTED);
                    var consumer = session.createConsumer(session.createQueue("jobs"))) {
                assertThat(consumer.receive(5000)).isNotNull();
                session.rollback();
            }

            assertThat(clients.receive(Protocol.CORE, "jobs")).isEqualTo("poisoned");
        }
    }

    @Test
    void addressHasRoomAgainAfterTheLateDecodingOfAMessage(@TempDir Path directory) throws Exception {
        var oneMessage = "<max-size-messages>1</max-size-messages><address-full-policy>FAIL</address-full-policy>";
        try (var engine = TestEngine.with(directory, oneMessage)) {
            engine.create();
            try (var client = new AmqpClient(engine)) {
                var message =
                        org.apache.qpid.protonj2.client.Message.create("first").property("color", "red");
                assertThat(client.send("orders", message).isAccepted()).isTrue();
            }
            // After a restart, Artemis decodes the properties only when a consumer needs them.
            engine.restart();

            try (var clients = new ProtocolTestClients(engine)) {
                assertThat(clients.receive(ProtocolTestClients.Protocol.CORE, "orders"))
                        .isEqualTo("first");
            }

            await().until(() -> !engine.gate().getPagingStore().isFull());
        }
    }
}
