/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.config.Port;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests plugins that bring other versions of the installation's libraries, and plugins that rely on the installation's. */
@LongGroup.Packages
final class PluginLibrariesIT {
    private static final String IMPORTS = """
            import com.fasterxml.jackson.databind.*;
            import java.util.Map;
            import javax.security.auth.Subject;
            import javax.security.auth.callback.CallbackHandler;
            import org.apache.activemq.artemis.api.core.*;
            import org.apache.activemq.artemis.core.protocol.core.Packet;
            import org.apache.activemq.artemis.core.server.RoutingContext;
            import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerPlugin;
            import org.apache.activemq.artemis.core.server.transformer.Transformer;
            import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
            import org.apache.activemq.artemis.spi.core.security.jaas.UserPrincipal;
            """;

    /** A Jackson with which neither the broker nor the bundled plugins could run. */
    private static final String LIBRARY = """
            package com.fasterxml.jackson.databind;
            public final class ObjectMapper {
                public static String owner() {
                    if (Thread.currentThread().getContextClassLoader() != ObjectMapper.class.getClassLoader()) {
                        throw new IllegalStateException("wrong context class loader");
                    }
                    return "NAME";
                }
            }""";

    private static final String EXTENSION = IMPORTS + """
            public final class NAME implements ActiveMQServerPlugin, Transformer, Interceptor, javax.security.auth.spi.LoginModule {
                private static volatile String interceptor;
                private final String owner = ObjectMapper.owner();
                public void init(Map<String, String> properties) { ObjectMapper.owner(); }
                public void beforeMessageRoute(Message message, RoutingContext context, boolean direct, boolean unique) throws ActiveMQException {
                    if (owner.equals(message.getAddress())) throw new ActiveMQException("closed");
                    message.putStringProperty(owner, ObjectMapper.owner());
                }
                public Message transform(Message message) { return message.putStringProperty("seenBy", interceptor + ObjectMapper.owner()); }
                public boolean intercept(Packet packet, RemotingConnection connection) { interceptor = ObjectMapper.owner(); return true; }
                public void initialize(Subject subject, CallbackHandler handler, Map<String, ?> state, Map<String, ?> options) {
                    subject.getPrincipals().add(new UserPrincipal(ObjectMapper.owner()));
                    subject.getPrincipals().add(new org.apache.activemq.artemis.spi.core.security.jaas.RolePrincipal("staff"));
                }
                public boolean login() { return true; }
                public boolean commit() { return true; }
                public boolean abort() { return true; }
                public boolean logout() { return true; }
            }""";

    private static final String RELYING = IMPORTS + """
            public final class Relying implements ActiveMQServerPlugin {
                public void init(Map<String, String> properties) {
                    new ObjectMapper().createObjectNode();
                    com.networknt.schema.SchemaRegistry.builder();
                }
            }""";

    @TempDir
    Path directory;

    @Test
    void extensionInAFolderUsesItsOwnJacksonBesideTheBundledPlugins() throws Exception {
        try (var node = SingleNodeCluster.in(directory)) {

            install(node, "Folder", "lib/folder/folder.jar");
            Files.writeString(
                    node.home().resolve("etc/order.json"),
                    "{\"required\": [\"id\"], \"properties\": {\"id\": {\"pattern\": \"^a\"}}}");
            Files.writeString(node.home().resolve("etc/login.config"), "activemq { Folder required; };");
            node.configure("<broker-plugins>", """
                    <remoting-incoming-interceptors><class-name>Folder</class-name></remoting-incoming-interceptors>
                    <broker-plugins>
                    <broker-plugin class-name="io.quorummq.core.artemis.LoginPlugin">
                      <property key="external-logins" value="true"/><property key="group.staff" value="roles=quorummq-admin"/>
                    </broker-plugin>
                    <broker-plugin class-name="io.quorummq.plugins.JsonSchemaPolicy"><property key="orders" value="etc/order.json"/></broker-plugin>""");
            node.start();
            node.configure("<addresses>", """
                    <diverts><divert name="copy">
                      <address>orders</address><forwarding-address>copies</forwarding-address>
                      <transformer-class-name>Folder</transformer-class-name>
                    </divert></diverts><addresses>""");
            var applied = DistributionLauncher.assembled(directory)
                    .run(
                            "config",
                            "apply",
                            node.home().resolve("etc/broker.xml").toString(),
                            "--yes",
                            "--home",
                            node.home().toString());
            assertThat(applied.exitCode()).as(applied.err()).isZero();

            try (var cmq = node.cmq();
                    var jms = node.core();
                    var session = jms.createSession()) {
                for (var queue : List.of("orders", "copies", "Folder")) {
                    cmq.createQueue(queue, Map.of()).get(30, TimeUnit.SECONDS);
                }
                cmq.sendMessage("orders", "{\"id\": \"a\"}", Duration.ZERO).get(30, TimeUnit.SECONDS);
                var copy = session.createConsumer(session.createQueue("copies")).receive(30_000);

                assertThat(copy.getStringProperty("Folder")).isEqualTo("Folder");
                assertThat(copy.getStringProperty("seenBy")).isEqualTo("FolderFolder");
                assertThatThrownBy(cmq.sendMessage("orders", "{}", Duration.ZERO)::get)
                        .hasMessageContainingAll("rejected by plugin JsonSchemaPolicy", "required");
                assertThatThrownBy(cmq.sendMessage("Folder", "{}", Duration.ZERO)::get)
                        .hasMessageContaining("rejected by plugin Folder: closed");
            }
            try (var external =
                    new JmsConnectionFactory("amqp://" + node.at(Port.AMQP)).createConnection("Folder", "password")) {
                external.start();
            }
        }
    }

    @Test
    void checkNamesAConflictAndItsRemedyWorks() throws Exception {
        try (var node = SingleNodeCluster.in(directory)) {
            var lib = node.home().resolve("lib");
            PluginJar.write(lib.resolve("relying.jar"), List.of(RELYING), directory);
            node.configure("</broker-plugins>", "<broker-plugin class-name='Relying'/>$0");
            install(node, "Flat", "lib/flat.jar");
            PluginJar.write(
                    lib.resolve("old.jar"),
                    List.of("package io.opentelemetry.api; public final class OpenTelemetry {}"),
                    directory);

            assertThat(check(node))
                    .contains(
                            "flat.jar: its classes that are also in the installation's jackson-databind-",
                            "old.jar: its classes that are also in the installation's opentelemetry-api-",
                            "broker-plugin Flat: it needs another version of a library",
                            "a folder of their own",
                            "1 error");

            Files.move(
                    lib.resolve("flat.jar"),
                    Files.createDirectory(lib.resolve("flat")).resolve("flat.jar"));

            assertThat(check(node)).contains("No errors").doesNotContain("jackson");
        }
    }

    private void install(SingleNodeCluster node, String name, String jar) throws IOException {
        PluginJar.write(
                node.home().resolve(jar),
                List.of(LIBRARY.replace("NAME", name), EXTENSION.replace("NAME", name)),
                directory);
        node.configure("</broker-plugins>", "<broker-plugin class-name='" + name + "'/>$0");
    }

    private String check(SingleNodeCluster node) throws Exception {
        return DistributionLauncher.assembled(directory)
                .run("check", node.home().toString())
                .out();
    }
}
