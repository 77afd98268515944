/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import static io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol.CORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.queue.MessageEnd;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that messages are routed safely unless a setting says otherwise. */
final class BuiltInRoutingTest {
    @TempDir
    Path home;

    @Test
    void fileWithoutSettingsLosesNothing() throws Exception {
        try (var engine = TestEngine.withBrokerXml(home, xml -> withSettings(xml, ""))) {
            assertNothingIsLost(engine);
        }
    }

    @Test
    void revisionWithoutSettingsLosesNothing() throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            engine.apply(xml -> withSettings(xml, ""));

            assertNothingIsLost(engine);
        }
    }

    @Test
    void storedSettingForAllAddressesLosesNothing() throws Exception {
        try (var engine = TestEngine.withBrokerXml(home, xml -> withSettings(xml, ""))) {
            engine.server().getActiveMQServerControl().addAddressSettings("#", "{\"redeliveryDelay\":0}");

            assertNothingIsLost(engine);
        }
    }

    @Test
    void explicitSettingsTurnItOff() throws Exception {
        var settings = "<dead-letter-address/><expiry-address/>"
                + "<default-address-routing-type>MULTICAST</default-address-routing-type>";
        try (var engine = TestEngine.withBrokerXml(home, xml -> withSettings(xml, settings))) {
            sendExpiring(engine);

            await().until(() -> engine.broker().dropped(MessageEnd.EXPIRED) == 1);
            assertThat(engine.gate("DLQ")).isNull();
            assertThat(engine.gate("ExpiryQueue")).isNull();
            assertThat(engine.server()
                            .getAddressSettingsRepository()
                            .getMatch("new")
                            .getDefaultQueueRoutingType())
                    .isEqualTo(RoutingType.MULTICAST);
        }
    }

    @Test
    void automaticQueuesTakeTheirMessagesInsteadOfTheBuiltInOnes() throws Exception {
        var own = """
                <address-setting match="jobs"><max-delivery-attempts>1</max-delivery-attempts>
                <auto-create-dead-letter-resources>true</auto-create-dead-letter-resources>
                <auto-create-expiry-resources>true</auto-create-expiry-resources></address-setting>
                </address-settings>""";
        try (var engine = TestEngine.withBrokerXml(
                        home, xml -> withSettings(xml, "").replace("</address-settings>", own));
                var clients = new ProtocolTestClients(engine)) {
            for (var i = 0; i < 2; i++) {
                sendExpiring(engine);
                clients.send(CORE, "jobs", "failing");
                try (var session = clients.session(CORE, Session.SESSION_TRANSACTED)) {
                    session.createConsumer(session.createQueue("jobs")).receive(20_000);
                    session.rollback();
                }
            }

            await().until(() -> engine.gate("DLQ.jobs").getMessageCount() == 2
                    && engine.gate("EXP.jobs").getMessageCount() == 2);
            assertThat(engine.gate("DLQ").getMessageCount()).isZero();
            assertThat(engine.gate("ExpiryQueue").getMessageCount()).isZero();
        }
    }

    private static String withSettings(String xml, String forAll) {
        var setting = forAll.isEmpty() ? "" : "<address-setting match='#'>" + forAll + "</address-setting>";
        return xml.replaceFirst(
                "(?s)<address-settings>.*</addresses>", "<address-settings>" + setting + "</address-settings>");
    }

    private static void assertNothingIsLost(TestEngine engine) throws Exception {
        var login = TestEngine.CREDENTIAL;
        try (var locator = ActiveMQClient.createServerLocator("tcp://127.0.0.1:" + engine.port());
                var factory = locator.createSessionFactory();
                var session = factory.createSession(login.secretId(), login.secretKey(), false, true, true, false, 0)) {
            session.createProducer("invoices").send(session.createMessage(true));
        }
        sendExpiring(engine);

        await().until(() ->
                engine.gate("invoices") != null && engine.gate("invoices").getMessageCount() == 1);
        assertThat(engine.take("ExpiryQueue", 1)).containsExactly("late");
        assertThat(engine.gate("invoices").isAutoDelete()).isFalse();
        assertThat(engine.gate(engine.gate("jobs").getDeadLetterAddress().toString()))
                .isNotNull();
    }

    private static void sendExpiring(TestEngine engine) throws JMSException {
        try (var clients = new ProtocolTestClients(engine)) {
            clients.send(CORE, "jobs", session -> session.createTextMessage("late"), p -> p.setTimeToLive(1));
            var jobs = engine.gate("jobs");
            TestEngine.awaitExecutor(jobs);
            // A consumer may be closed before the broker has tried to deliver the message, and so noticed its expiry.
            await().until(() -> clients.isEmpty(CORE, "jobs") && jobs.getMessageCount() == 0);
        }
    }
}
