/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.tenant.MisroutedException;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.TenantOwnership;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs the engines of shards 0 and 1 in one process. The default tenant lives on shard 1. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DefaultTenantOwnershipTest {
    private TestEngine first;
    private TestEngine second;

    @BeforeAll
    void open(@TempDir Path firstHome, @TempDir Path secondHome) {
        first = TestEngine.inMemory(firstHome);
        second = TestEngine.inMemory(secondHome).asShard(1);
        for (var engine : List.of(first, second)) {
            now(ownership(engine).assign(TenantName.DEFAULT, 1));
            engine.restart();
        }
    }

    @AfterAll
    void close() {
        second.close();
        first.close();
    }

    @Test
    void shardZeroClosesLoginsOfTheDefaultTenantAndRejectsUnknownUsers() throws JMSException {
        for (var factory : factories(first)) {
            assertThatThrownBy(() -> logIn(factory, TestEngine.CREDENTIAL))
                    .isInstanceOf(JMSException.class)
                    .isNotInstanceOf(JMSSecurityException.class);
            assertThatThrownBy(() -> logIn(factory, new Credential("AKIDunknown", "secret")))
                    .isInstanceOf(JMSSecurityException.class);
        }
        for (var factory : factories(second)) {
            logIn(factory, TestEngine.CREDENTIAL);
        }
    }

    @Test
    void onlyTheOwnerCreatesQueuesAndReservesNames() throws Exception {
        createQueue(second, "orders");

        assertThatThrownBy(() -> createQueue(first, "orders")).hasMessageContaining("another shard");
        assertThatThrownBy(() -> now(ownership(first).reserveName(tenant("misrouted", 10, 0))))
                .hasCauseInstanceOf(MisroutedException.class);
    }

    @Test
    void defaultTenantIsNeverAdopted() {
        var adopted = now(ownership(first).adopt(tenant("default", 10, 0)));

        assertThat(adopted).contains(tenant("default", 0, 1));
    }

    @Test
    void nameThatTheDefaultTenantUsesIsNeitherReservedNorAdopted() throws Exception {
        createQueue(second, "eu.orders");

        assertThatThrownBy(() -> now(ownership(second).reserveName(tenant("eu", 10, 0))))
                .hasMessageContaining("eu.orders");
        assertThatThrownBy(() -> now(ownership(second).adopt(tenant("eu", 10, 1))))
                .hasMessageContaining("eu.orders");
    }

    @Test
    void delayedReleaseDoesNotAffectALaterTenant() throws Exception {
        var earlier = tenant("twice", 10, 2);
        var later = tenant("twice", 20, 2);
        now(ownership(second).reserveName(earlier));
        now(ownership(second).reserveName(later));

        now(ownership(second).releaseName(earlier));
        assertThatThrownBy(() -> createQueue(second, "twice.orders")).hasMessageContaining("another shard");

        now(ownership(second).releaseName(later));
        createQueue(second, "twice.orders");
    }

    @Test
    void delayedCommandsNeitherDisownNorResurrectATenantOfThisShard() {
        var tenant = tenant("own", 10, 1);
        now(ownership(second).reserveName(tenant));
        now(ownership(second).adopt(tenant));

        now(ownership(second).reserveName(tenant));
        now(ownership(second).releaseName(tenant));
        assertThat(ownership(second).find(tenant.name())).contains(tenant);

        now(ownership(second).drop(tenant));
        now(ownership(second).reserveName(tenant));
        assertThat(now(ownership(second).adopt(tenant))).isEmpty();
    }

    private static Tenant tenant(String name, long createdMillis, int shard) {
        return new Tenant(new TenantName(name), Map.of(), createdMillis, shard);
    }

    private static void createQueue(TestEngine engine, String name) throws Exception {
        engine.server().createQueue(QueueAddress.queue(SimpleString.of(name)));
    }

    private static TenantOwnership ownership(TestEngine engine) {
        return engine.broker().tenants().orElseThrow().ownership();
    }

    private static List<ConnectionFactory> factories(TestEngine engine) {
        return List.of(
                new ActiveMQConnectionFactory("tcp://127.0.0.1:" + engine.port()),
                new JmsConnectionFactory("amqp://127.0.0.1:" + engine.port()));
    }

    private static void logIn(ConnectionFactory factory, Credential user) throws JMSException {
        try (var connection = factory.createConnection(user.secretId(), user.secretKey())) {
            connection.start();
        }
    }
}
