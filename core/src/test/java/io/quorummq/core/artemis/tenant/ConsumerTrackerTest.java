/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants;
import jakarta.jms.JMSException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a shard remembers which logins consume which names. */
final class ConsumerTrackerTest {
    private static final TenantName ACME = new TenantName("acme");
    private static final String OPERATOR = TestEngine.CREDENTIAL.secretId();

    private final SettableClock clock = new SettableClock();
    private TestEngine engine;

    @BeforeEach
    void start(@TempDir Path home) {
        engine = TestEngine.withClock(clock, home);
        TestEngine.now(tenants().create(new Tenant(ACME, Map.of())));
    }

    @AfterEach
    void stop() {
        engine.close();
    }

    @Test
    void consumerOfAnotherTenantIsSeparatedByTheMoveOfItsLoginEvenAfterARestart() throws JMSException {
        engine.credentials().put(OPERATOR, TestEngine.CREDENTIAL.withNear("jobs"));
        var jobs = NameRange.ofPrefix("jobs");
        assertThat(tracker().separatedBy(TenantName.DEFAULT, jobs)).isEmpty();
        consume("orders");
        awaitStored(1);

        engine.restart();

        assertThat(tracker().separatedBy(TenantName.DEFAULT, jobs)).containsExactly(OPERATOR);
        assertThat(tracker().separatedBy(ACME, NameRange.ofPrefix("orders"))).isEmpty();
    }

    @Test
    void pairIsForgottenWhenItsNameMovesOrIsDeletedOrUnusedOrItsCredentialIsRemoved() throws Exception {
        TestEngine.now(tenants().change(ACME, tenant -> tenant.withSpread(true)));
        consume("unused");
        clock.advance(Duration.ofDays(20));
        consume("moved", "deleted", "kept");
        awaitStored(4);

        clock.advance(Duration.ofDays(11));
        engine.server().removeAddressInfo(SimpleString.of("acme.deleted"), null, true);
        TestRanges.store(tenants(), TestRanges.withPrefix(tenants().get(ACME), "moved", 1));
        tracker().sweep();
        awaitStored(2);
        tracker().sweep();
        awaitStored(1);

        engine.credentials().remove(OPERATOR);
        tracker().sweep();
        awaitStored(0);
    }

    private void consume(String... queues) throws JMSException {
        try (var connection = engine.core()) {
            var session = connection.createSession();
            for (var queue : queues) {
                session.createConsumer(session.createQueue(ACME.addressOf(queue)))
                        .close();
            }
        }
    }

    private void awaitStored(int count) {
        var storage = engine.server().getStorageManager();
        await().atMost(Duration.ofSeconds(30))
                .until(() -> storage.getPersistedKeyValuePairs("quorummq.consumer-login")
                                .size()
                        == count);
    }

    private ConsumerTracker tracker() {
        return (ConsumerTracker) tenants().consumerLogins();
    }

    private Tenants tenants() {
        return engine.broker().tenants().orElseThrow();
    }
}
