/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.InProcessCommand;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.content.Route.Step;
import io.quorummq.control.metadata.ReplicatedFeatureLevel;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.ClusterSettings;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.model.RestClient;
import io.quorummq.system.TestCluster;
import io.quorummq.upgrade.OldRelease;
import io.quorummq.upgrade.ReleaseFixtures;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The node of one round, in a process of its own. */
final class SearchNode implements AutoCloseable {
    private final InstallationDirectory current;
    private final LocalCluster cluster;
    private final LocalNode node;
    private final boolean isCurrent;
    private final Credential login;
    private final BrokerXmlEditor brokerXml;

    /** Creates an instance of the given release, or of the current build. */
    SearchNode(Path directory, @Nullable ReleaseFixtures release) throws Exception {
        var usual = TestCluster.in(Files.createDirectories(directory), "-Xmx1g").settings();
        current = usual.installation();
        isCurrent = release == null;
        var settings = release == null
                ? usual
                : ClusterSettings.plain(OldRelease.assemble(release, directory.resolve("release")), usual.directory())
                        // An old node would otherwise write a class archive when it exits.
                        .withJavaOptions(usual.javaOptions() + " -XX:ArchiveClassesAtExit=");
        cluster = new TestCluster(settings.withNodes(1)).create();
        node = cluster.nodes().get(0);
        login = cluster.access().credential();
        brokerXml = new BrokerXmlEditor(node.home());
        if (release == ReleaseFixtures.V0_1_0) {
            brokerXml.replace("<property key=\"rehearsals\"[^>]*>", "");
        }
    }

    void start(List<Route> routes, Collection<Wire> protocols) throws Exception {
        Function<Function<Route, String>, String> all =
                xml -> routes.stream().map(xml).collect(Collectors.joining());
        brokerXml.replace(
                "</address-settings>",
                all.apply(Route::addressSettings) + "$0<diverts>" + all.apply(Route::diverts) + "</diverts>");
        brokerXml.replace("</addresses>", all.apply(Route::addresses) + "$0");
        // A busy machine must not make the node close connections.
        brokerXml.replace("useEpoll=", "connectionTtl=3600000;amqpIdleTimeout=0;handshake-timeout=0;$0");
        brokerXml.replace("CmqBridge\">", "$0<property key='idle-timeout-seconds' value='3600'/>");
        start(protocols);
        if (isCurrent) {
            await().pollInSameThread()
                    .atMost(Link.PATIENCE)
                    .untilAsserted(() -> assertThat(featureLevel()).isEqualTo(ReplicatedFeatureLevel.OWN));
        }
        if (routes.stream().anyMatch(route -> route.has(Step.OUTBOX))) {
            run("tenant", "set", "default", "spread=1");
            run("shard", "split", "--tenant=default", "--prefix=b", "--yes");
        }
    }

    private int featureLevel() {
        return JsonCodec.parse(run("cluster", "status", "--json"), ClusterStatus.class)
                .levels()
                .inForce();
    }

    private String run(String... words) {
        var result = InProcessCommand.run(InstanceDirectory.at(node.home()), words);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    /** Kills the node, and starts the current build on its files. */
    void restart() throws Exception {
        node.requireAlive();
        node.kill();
        edit("bin/quorummq", "installed='.*'", "installed='" + current.directory() + "'");
        start(List.of(Wire.values()));
    }

    private void start(Collection<Wire> protocols) throws Exception {
        var names = protocols.stream()
                .filter(wire -> wire != Wire.REST)
                .map(Wire::name)
                .collect(Collectors.joining(","));
        edit("etc/broker.xml", "protocols=\\w+,[\\w,]+", "protocols=" + names);
        node.start();
        cluster.awaitStarted(Link.PATIENCE);
    }

    private void edit(String name, String pattern, String replacement) throws IOException {
        var file = node.home().resolve(name);
        Files.writeString(file, Files.readString(file).replaceFirst(pattern, replacement));
    }

    Link connect(Wire wire, boolean compresses) throws Exception {
        return wire.connect(node::socketAddress, login, compresses);
    }

    void requireAlive() {
        node.requireAlive();
    }

    long count(String queue) throws Exception {
        return new RestClient(URI.create("http://" + node.at(Port.CMQ)), login).count("/queues/" + queue);
    }

    void keepLogs(Path target) throws IOException {
        cluster.keepLogs(target);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
