/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.tenant.ConsumerLogins.Group;
import io.quorummq.core.tenant.NamePrefix;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a shard remembers which logins consume which names. */
final class ConsumerTrackerTest {
    private static final TenantName ACME = new TenantName("acme");
    private static final Credential APP =
            new Credential("app", "key").withFullAccess().withTenant("acme");
    private static final String OPERATOR = TestEngine.CREDENTIAL.secretId();

    private final SettableClock clock = new SettableClock();
    private TestEngine engine;

    @BeforeEach
    void start(@TempDir Path home) {
        engine = TestEngine.withClock(clock, home);
        engine.credentials().put("app", APP);
        TestEngine.now(tenants().create(new Tenant(ACME, Map.of())));
    }

    @AfterEach
    void stop() {
        engine.close();
    }

    @Test
    void consumersOfASpreadTenantSurviveARestartAndPinTheirNames() throws JMSException {
        consume("before");
        try (var connection = connect(APP)) {
            var session = connection.createSession();
            session.createConsumer(session.createQueue("acme.Orders"));
            TestEngine.now(tenants().spread(ACME, true));
            session.createConsumer(session.createTopic("acme.events.#"));
            session.createConsumer(session.createTemporaryQueue());
        }
        awaitStored(2);
        engine.restart();

        assertThat(tracker().groups(ACME))
                .containsExactly(new Group(
                        "app", Optional.empty(), Set.of("orders", "events"), Set.of(new NamePrefix("events.")), false));
        assertThat(separatedBy("ord")).containsExactly("app");
        assertThat(separatedBy("events.eu")).containsExactly("app");
        assertThat(separatedBy("events2")).isEmpty();

        engine.credentials().put("app", APP.withNear("payments"));
        assertThat(separatedBy("pay")).containsExactly("app");
        assertThat(tracker().separatedBy(ACME, new NameRange("e", Optional.of("q"))))
                .isEmpty();
    }

    @Test
    void operatorIsSeparatedByTheMoveOfItsQueueOrItsLogin() throws JMSException {
        try (var connection = connect(TestEngine.CREDENTIAL)) {
            var session = connection.createSession();
            session.createConsumer(session.createQueue("acme.orders"));
        }

        assertThat(separatedBy("orders")).containsExactly(OPERATOR);

        engine.credentials().put(OPERATOR, TestEngine.CREDENTIAL.withNear("jobs"));
        assertThat(tracker().separatedBy(TenantName.DEFAULT, NameRange.ofPrefix("jobs")))
                .containsExactly(OPERATOR);
    }

    @Test
    void pairIsForgottenWhenItsNameMovesOrIsDeletedOrUnusedOrItsCredentialIsRemoved() throws Exception {
        TestEngine.now(tenants().spread(ACME, true));
        consume("unused");
        clock.advance(Duration.ofDays(20));
        consume("moved", "deleted", "kept");
        awaitStored(4);

        clock.advance(Duration.ofDays(11));
        engine.server().removeAddressInfo(SimpleString.of("acme.deleted"), null, true);
        TestRanges.store(tenants(), TestRanges.withPrefix(tenants().get(ACME), "moved", 1));
        tracker().sweep();
        assertThat(tracker().groups(ACME).get(0).names()).containsExactlyInAnyOrder("deleted", "kept");
        tracker().sweep();
        assertThat(tracker().groups(ACME).get(0).names()).containsExactly("kept");

        engine.credentials().remove("app");
        tracker().sweep();
        awaitStored(0);
    }

    private void consume(String... queues) throws JMSException {
        try (var connection = connect(APP)) {
            var session = connection.createSession();
            for (var queue : queues) {
                session.createConsumer(session.createQueue(ACME.addressOf(queue)))
                        .close();
            }
        }
    }

    private Connection connect(Credential login) throws JMSException {
        return new ActiveMQConnectionFactory("tcp://127.0.0.1:" + engine.port())
                .createConnection(login.secretId(), login.secretKey());
    }

    private void awaitStored(int count) {
        var storage = engine.server().getStorageManager();
        await().atMost(Duration.ofSeconds(30))
                .until(() -> storage.getPersistedKeyValuePairs("quorummq.consumer-login")
                                .size()
                        == count);
    }

    private List<String> separatedBy(String prefix) {
        return tracker().separatedBy(ACME, NameRange.ofPrefix(prefix));
    }

    private ConsumerTracker tracker() {
        return (ConsumerTracker) tenants().consumerLogins();
    }

    private Tenants tenants() {
        return engine.broker().tenants().orElseThrow();
    }
}
