/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.acceptor.GatewayConfiguration;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.gateway.Gateway;
import io.quorummq.core.artemis.gateway.RelaySettings;
import io.quorummq.core.artemis.gateway.Route;
import io.quorummq.core.memory.MemoryBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.awaitility.core.ThrowingRunnable;

/**
 * The gateways of a leader and a follower, and an engine behind the leader's. Both have an acceptor named {@code all},
 * and start by holding connections.
 */
public final class GatewayCluster implements AutoCloseable {
    public static final String HOST = "127.0.0.1";

    /** Stands for the port of an acceptor at the end of its options. */
    public static final String OWN_PORT = "9";

    public static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final String ALL = acceptor("all", "protocols=CORE,AMQP,STOMP,MQTT");
    private static final String PATIENT_DRAIN = """
            <broker-plugins><broker-plugin class-name="io.quorummq.core.artemis.QueuePlugin">
              <property key="drain-timeout-millis" value="10000"/>
            </broker-plugin></broker-plugins>""";
    private static final MemoryBudget BUDGET = new MemoryBudget(1L << 30);

    private final UUID id = UUID.randomUUID();
    private final Path home;
    private final String acceptors;
    private final AtomicLong nanos = new AtomicLong();
    private final List<Gateway> gateways = new ArrayList<>();
    private final Gateway leader;
    private final Gateway follower;
    private EngineSettings settings = EngineSettings.DEFAULT;
    private TestEngine engine;

    /** Creates a cluster without node certificates. */
    public GatewayCluster(Path home, String... moreAcceptors) throws Exception {
        this(home, null, String.join("", moreAcceptors));
    }

    public GatewayCluster(Path home, TestAuthority nodes, String moreAcceptors) throws Exception {
        this.home = home;
        this.acceptors = ALL + moreAcceptors;
        leader = member("n1", id, nodes == null ? null : nodes.context(nodes.issue("n1")));
        follower = member("n2", id, nodes == null ? null : nodes.context(nodes.issue("n2")));
    }

    /** Returns an acceptor element. Each gateway replaces the port with a free one. */
    public static String acceptor(String name, String options) {
        return "<acceptor name='%s'>tcp://%s:1?%s</acceptor>".formatted(name, HOST, options);
    }

    /** Adds a gateway with the cluster's acceptors and a relay port. */
    public Gateway member(String nodeId, UUID clusterId, SSLContext tls) throws IOException {
        var gateway = gateway(BUDGET, "");
        gateway.openRelayPort(new RelaySettings(nodeId, clusterId, HOST, 0, tls == null ? null : () -> tls));
        return gateway;
    }

    /** Adds a gateway without a relay port. */
    public Gateway gateway(MemoryBudget budget, String moreAcceptors) throws IOException {
        var xml = "<configuration xmlns='urn:activemq'><core xmlns='urn:activemq:core'><acceptors>" + acceptors
                + moreAcceptors + "</acceptors>" + PATIENT_DRAIN + "</core></configuration>";
        while (xml.contains(":1?")) {
            var port = FreePort.next();
            xml = Pattern.compile(":1\\?([^<]*)")
                    .matcher(xml)
                    .replaceFirst(found -> Matcher.quoteReplacement(
                            ":" + port + "?" + found.group(1).replaceFirst(":" + OWN_PORT + "$", ":" + port)));
        }
        var file = Files.writeString(home.resolve("gateway.xml"), xml);
        var gateway = new Gateway(GatewayConfiguration.of(BrokerConfiguration.read(file, home), budget), nanos::get);
        gateways.add(gateway);
        gateway.route(Route.HOLD);
        return gateway;
    }

    /** Starts the engine and routes both gateways to it. */
    public GatewayCluster serve() {
        leader.route(Route.LOCAL);
        follower.route(toLeader());
        engine = startEngine(leader, 0, home);
        return this;
    }

    public GatewayCluster serve(EngineSettings engineSettings) {
        settings = engineSettings;
        return serve();
    }

    public TestEngine startEngine(Gateway gateway, int shard, Path directory) {
        return TestEngine.behind(
                gateway, shard, directory, settings, xml -> xml.replaceFirst("<acceptor .*</acceptor>", acceptors));
    }

    public Route toLeader() {
        return Route.relay(HOST, leader.relayPort().orElseThrow());
    }

    public UUID id() {
        return id;
    }

    public Gateway leader() {
        return leader;
    }

    public Gateway follower() {
        return follower;
    }

    public Gateway node(boolean isFollower) {
        return isFollower ? follower : leader;
    }

    public TestEngine engine() {
        return engine;
    }

    /** Advances the time of the gateways, which otherwise stands still. */
    public void advance(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    public static void until(Callable<Boolean> condition) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .atMost(PATIENCE)
                .until(condition);
    }

    public static void eventually(ThrowingRunnable assertion) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .atMost(PATIENCE)
                .untilAsserted(assertion);
    }

    @Override
    public void close() {
        if (engine != null) {
            engine.close();
        }
        gateways.forEach(Gateway::close);
    }
}
