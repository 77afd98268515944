/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static io.quorummq.cli.ArtemisFixture.filesModule;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.config.ArtemisInstance;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.queues.TestNode;
import io.quorummq.system.TestKeyStore;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.JMSSecurityRuntimeException;
import java.nio.file.Path;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a migrated node accepts the same users as Artemis did, with the same permissions and encryption. */
@Tag("slow")
final class MigratedNodeTest {
    private static final String PROPERTIES = """
            securityRoles."#".readers.browse=true
            addressConfigurations.orders.routingTypes=ANYCAST
            addressConfigurations.orders.queueConfigs.orders.routingType=ANYCAST
            acceptorConfigurations.amqp.params.sslEnabled=true
            acceptorConfigurations.amqp.params.keyStorePath=${artemis.instance}/etc/server.p12
            acceptorConfigurations.amqp.params.keyStorePassword=storeSecret
            persistenceEnabled=false
            """;

    @Test
    void propertiesAndLoginModulesApply(@TempDir Path directory) throws Exception {
        var old = new ArtemisFixture(directory.resolve("old"))
                .with("etc/broker.properties", PROPERTIES)
                .with("etc/login.config", "activemq {" + filesModule("required", "real") + "};")
                .with("etc/artemis-users.properties", "admin = admin")
                .with("etc/real-users.properties", "reader = readerSecret")
                .with("etc/real-roles.properties", "readers = reader");
        var keyStore = TestKeyStore.create(old.directory().resolve("etc"), "storeSecret");

        try (var node = new TestNode(directory, xml -> {
            old.with("etc/broker.xml", xml);
            new ArtemisInstance(old.directory()).copyTo(InstanceDirectory.at(directory.resolve("home")));
            return xml;
        })) {
            var plain = "amqp://localhost:" + node.port(Port.AMQP);
            var tls = "amqps://localhost:" + node.port(Port.AMQP) + "?transport.trustStoreLocation=" + keyStore
                    + "&transport.trustStorePassword=storeSecret";
            try (var admin = connect(tls, TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey());
                    var reader = connect(tls, "reader", "readerSecret")) {
                var orders = admin.createQueue("orders");
                admin.createProducer().send(orders, "first");

                assertThat(reader.createBrowser(orders).getEnumeration().hasMoreElements())
                        .isTrue();
                assertThatThrownBy(() -> reader.createProducer().send(orders, "forbidden"))
                        .isInstanceOf(JMSSecurityRuntimeException.class);
            }
            assertThatThrownBy(() -> connect(tls, "admin", "admin")).isInstanceOf(JMSSecurityRuntimeException.class);
            assertThatThrownBy(() -> connect(plain, "reader", "readerSecret")).isInstanceOf(JMSRuntimeException.class);
        }
    }

    private static JMSContext connect(String url, String user, String password) {
        var context = new JmsConnectionFactory(url).createContext(user, password);
        try {
            context.start();
            return context;
        } catch (JMSRuntimeException e) {
            context.close();
            throw e;
        }
    }
}
