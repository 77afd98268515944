/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static io.quorummq.queues.SharedTenantNode.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.config.Port;
import io.quorummq.queues.SharedTenantNode.Jms;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQAddressDoesNotExistException;
import org.apache.activemq.artemis.api.core.ActiveMQNonExistentQueueException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that roles apply within a tenant and grant nothing in other tenants. */
@Tag("slow")
final class TenantRolesTest extends SharedNodeTestBase {
    @Test
    void wildcardRoleIsLimitedToItsTenant() throws Exception {
        shared.command("tenant create acme");
        shared.command("queue create orders --tenant acme");
        var administrator = shared.user("acme", "--role=quorummq-admin");
        assertThat(shared.user("acme", "--role=").outcome("SendMessage queueName=orders msgBody=x"))
                .isEqualTo("4000/10461");
        assertThat(shared.user("acme", "--role=app").outcome("SendMessage queueName=orders msgBody=x"))
                .isEqualTo("ok");
        assertThat(administrator.outcome("CreateTenant tenantName=more")).isEqualTo("4000/10461");
        var application = shared.user("default", "--role=app");
        assertThat(application.outcome("ListQueue tenant=acme")).isEqualTo("4000/10461");
        try (var locator = ActiveMQClient.createServerLocator("tcp://127.0.0.1:" + shared.node.port(Port.CORE));
                var factory = locator.createSessionFactory();
                var core = factory.createSession(application.id, SharedTenantNode.KEY, false, true, true, false, 0)) {
            assertThat(core.queueQuery(SimpleString.of("acme.orders")).isExists())
                    .isFalse();
            assertThat(core.addressQuery(SimpleString.of("acme.orders")).getQueueNames())
                    .isEmpty();
            assertThatThrownBy(() -> core.createConsumer("acme.orders"))
                    .isInstanceOf(ActiveMQNonExistentQueueException.class);
            assertThatThrownBy(() -> core.createQueue(
                            QueueConfiguration.of("all").setAddress("#").setDurable(false)))
                    .isInstanceOf(ActiveMQAddressDoesNotExistException.class);
        }
        for (var client : List.of(Jms.AMQP, Jms.OPENWIRE)) {
            var session = application.session(client);
            session.createConsumer(session.createTopic("eu.*"));
            for (var foreign :
                    List.of("acme.orders", "DLQ::acme.orders", "*.news", "activemq.*", "ActiveMQ.Advisory.*")) {
                assertThatThrownBy(
                                () -> session.createConsumer(
                                        foreign.contains("*")
                                                ? session.createTopic(foreign)
                                                : session.createQueue(foreign)),
                                client + " " + foreign)
                        .isInstanceOf(JMSException.class);
            }
        }
        var operator = shared.user("default", "--role=quorummq-admin").session(Jms.CORE);
        assertThat(operator.createConsumer(operator.createQueue("acme.orders")).receive(PATIENCE))
                .isNotNull();
    }

    @Override
    String brokerXml(String xml) {
        var granted = Stream.of("send", "consume", "createAddress", "createNonDurableQueue", "deleteNonDurableQueue")
                .map("<permission type='%s' roles='app'/>"::formatted)
                .collect(Collectors.joining());
        return xml.replace(
                "<address-settings>",
                "<security-settings><security-setting match='#'>" + granted
                        + "</security-setting></security-settings><address-settings>");
    }
}
