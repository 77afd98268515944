/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static io.quorummq.upgrade.ReleaseFixtures.LOGIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The compatibility tests for the data that {@code FillLevel6.java} stored with release 0.5.0. */
abstract class StoredLevel6DataContract extends StoredLevel5DataContract {
    static final ReleaseFixtures RELEASE = ReleaseFixtures.V0_5_0;
    private static final String SUBSCRIBER_KEY = "keyOfTheSubscribers";

    StoredLevel6DataContract(StoredCluster cluster) {
        super(RELEASE, cluster, List.of("four-days", "native-ranges", "no-limits", "pack", "seen", "ship"));
    }

    @Test
    void everyUserKeepsItsAccessAndGainsNone() throws Exception {
        cluster.awaitCurrentLevel();

        AccessTable.measure(cluster.endpoints(), LOGIN)
                .assertEquals("The access", AccessTable.upgraded(AccessTable.WITH_SETTINGS));
    }

    @Test
    void storedLimitsStay() throws Exception {
        var node = cluster.endpoints();

        for (var queue : List.of("four-days", "four-days?tenant=team")) {
            assertThat(node.require(LOGIN, "GET /queues/" + queue))
                    .contains("\"retentionSeconds\":345600", "\"maxMessageBytes\":65536");
        }
        assertThat(node.require(LOGIN, "GET /topics/alerts")).contains("\"maxMessageBytes\":65536");
        assertThat(node.require(LOGIN, "GET /queues/native-ranges"))
                .contains("\"retentionSeconds\":31536000")
                .containsPattern("\"maxMessages\":1000\\b");
        assertThat(node.require(LOGIN, "GET /queues/no-limits"))
                .doesNotContainPattern("\"(retentionSeconds|maxMessageBytes|maxMessages)\":\\d");
        assertThat(bodies("four-days", 1)).containsExactly("old");
    }

    @Test
    void qualifiedQueueKeepsItsAttributesAndMessage() {
        assertThat(call("GetQueueAttributes queueName=pack").number("visibilityTimeout"))
                .isEqualTo(88);
        assertThat(bodies("pack", 1)).containsExactly("old");
        assertThat(bodies("ship", 0)).isEmpty();
    }

    /** The webhooks of the release have no owner, so even the one of a removed user keeps working. */
    @Test
    void webhooksWithoutAnOwnerKeepReceiving() {
        cluster.awaitCurrentLevel();

        call("PublishMessage topicName=alerts msgBody=new");

        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(cluster.alerts())
                        .containsExactlyInAnyOrder(
                                "/alerts/subscriber?token=tokenOfTheWebhook new",
                                "/alerts/departed?token=tokenOfTheWebhook new"));
    }

    @Test
    void restrictedUserResumesItsDurableSubscriptions() throws JMSException {
        cluster.awaitCurrentLevel();
        call("PublishMessage topicName=bulletins msgBody=new");

        try (var core = cluster.endpoints().core()) {
            for (var factory : List.of(core, cluster.endpoints().amqp())) {
                try (var connection = factory.createConnection("subscriber", SUBSCRIBER_KEY)) {
                    connection.setClientID(factory == core ? "subscriber-core" : "subscriber-amqp");
                    connection.start();
                    var session = connection.createSession();

                    assertThat(texts(received(
                                    session.createDurableConsumer(session.createTopic("bulletins"), "all"), 2)))
                            .containsExactly("old", "new");
                }
            }
        }
    }

    @Test
    void mqttNamesWithDoubleColonsKeepTheirSession() throws IOException {
        try (var device =
                new Mqtt5Connection(cluster.acceptorPort(), LOGIN.secretId(), LOGIN.secretKey(), "fe80::1", 60)) {
            assertThat(device.isSessionPresent()).isTrue();
            assertThat(device.receive()).isEqualTo("devices/fe80::1 6 text/plain old");
        }
    }

    @Test
    void messageThatAnApplicationHasSeenIsFlagged() throws JMSException {
        assertThat(received(cluster.amqp(), "seen", 1).get(0).getJMSRedelivered())
                .isTrue();
    }

    @Test
    void deletedTenantStaysDeletedAndItsNameIsFree() throws Exception {
        assertThat(cluster.endpoints().rest(LOGIN, "GET /tenants/closed").statusCode())
                .isEqualTo(404);

        cluster.endpoints().require(LOGIN, "PUT /tenants/closed");
    }
}
