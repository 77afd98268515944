/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import static io.quorummq.core.artemis.engine.TestEngine.CREDENTIAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.activemq.artemis.api.core.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests Artemis' management operation {@code sendMessage}, whose connection has neither a protocol nor a transport. */
final class ManagementSendTest {
    @Test
    void operationSendsWithValidLoginOnly(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            engine.create();
            var queue = engine.server().getManagementService().getQueueControl("orders");

            assertThatThrownBy(() -> queue.sendMessage(
                            Map.of(), Message.TEXT_TYPE, "denied", true, CREDENTIAL.secretId(), "wrong"))
                    .hasMessageContaining("Unable to validate user");
            queue.sendMessage(Map.of(), Message.TEXT_TYPE, "sent", true, CREDENTIAL.secretId(), CREDENTIAL.secretKey());

            assertThat(engine.take("orders", 1)).containsExactly("sent");
            assertThat(engine.used(ResourceLimit.CONNECTIONS)).isZero();
        }
    }

    @Test
    void userOfATenantSendsOnlyToItsOwnQueues(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            var acme = new TenantName("acme");
            TestEngine.now(engine.broker().tenants().orElseThrow().create(new Tenant(acme, Map.of())));
            var own = TestEngine.now(engine.broker().create(new QueueName(acme, "orders"), QueueAttributes.DEFAULT));
            engine.create();
            engine.credentials()
                    .put("user", new Credential("user", "key").withFullAccess().withTenant("acme"));
            var management = engine.server().getManagementService();

            management
                    .getQueueControl("acme.orders")
                    .sendMessage(Map.of(), Message.TEXT_TYPE, "own", true, "user", "key");

            assertThat(TestEngine.now(engine.broker().receive(own, 1, Duration.ofSeconds(10))))
                    .hasSize(1);
            assertThatThrownBy(() -> management
                            .getQueueControl("orders")
                            .sendMessage(Map.of(), Message.TEXT_TYPE, "foreign", true, "user", "key"))
                    .hasMessageContaining("there is no address");
        }
    }
}
