/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.InProcessCommand;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.OutboxListing;
import io.quorummq.control.protocol.ShardListing;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.file.FileTrees;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.ClusterBalance;
import io.quorummq.localcluster.ClusterSettings;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.system.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * The cluster of a round, with a login for the producers and one for the consumers of each zone. If the tenant is
 * spread, zone b is on a second shard, and a split moves zone c to a third.
 */
final class ModelCluster implements AutoCloseable {
    private static final String ZONES = "abc";
    private static final String KEY = "keyOfTheModelUsers";
    private static final Duration START_MAX = Duration.ofMinutes(3);
    private static final int WARNINGS_MAX = 15;

    private final LocalCluster cluster;
    private final Path directory;
    private final boolean isSpread;
    private final String tenant;
    private final Map<Character, Integer> shards = new ConcurrentHashMap<>();
    private final Map<Character, Character> producerZones = new ConcurrentHashMap<>();
    private OutboxListing outboxes = new OutboxListing(List.of(), 0, List.of());
    private long listedNanos = System.nanoTime();

    ModelCluster(InstallationDirectory installation, Path directory, Round round, boolean isSpread) throws Exception {
        var usual = TestCluster.in(directory, "-Xmx512m").settings();
        var settings = ClusterSettings.plain(installation, usual.directory())
                .withJavaOptions(usual.javaOptions())
                .withProperties(Map.of(
                        "quorummq.raft.election.timeout.millis", "2000", "quorummq.push.allowed.networks", "127.0.0.1"))
                .withNodes(round.disruptions().contains(Disruption.FAILOVER) ? 3 : 1);
        this.cluster = new TestCluster(settings).create();
        this.directory = directory;
        this.isSpread = isSpread;
        this.tenant = round.isOwnTenant() ? "acme" : "default";
    }

    void start() throws Exception {
        cluster.disableAutomaticSplits();
        cluster.disableLeaderBalancing();
        for (var node : cluster.nodes()) {
            // Only an instance that has never been started accepts a backup.
            copyFiles(node.data(), directory.resolve(node.label()));
            var brokerXml = new BrokerXmlEditor(node.home());
            // Six nodes on one machine can stall a network thread, and the HTTP client reuses a connection that is
            // closing.
            brokerXml.replace("OPENWIRE;", "OPENWIRE,STOMP,MQTT;connectionTtl=600000;handshake-timeout=90;");
            brokerXml.replace("protocols=AMQP;", "$0handshake-timeout=90;");
            brokerXml.replace(
                    "amqpCredits=",
                    "anycastPrefix=%s;multicastPrefix=%s;$0"
                            .formatted(Destination.ANYCAST_PREFIX, Destination.MULTICAST_PREFIX));
            brokerXml.replace("CmqBridge\">", "$0<property key='idle-timeout-seconds' value='3600'/>");
            brokerXml.replace("<acceptors>", "<message-expiry-scan-period>1000</message-expiry-scan-period>$0");
        }
        startAll();
        createTenant();
        split('b');
    }

    /** Creates the tenant with all zones on shard 0. */
    void createTenant() {
        if (!prefix().isEmpty()) {
            run("tenant", "create", tenant, "--shard=0");
        }
        for (var zone : ZONES.toCharArray()) {
            shards.put(zone, 0);
            producerZones.put(zone, zone);
            for (var login : List.of(producer(zone), consumer(zone))) {
                run(
                        "credential",
                        "add",
                        login.secretId(),
                        "--secret-key=" + KEY,
                        "--tenant=" + tenant,
                        "--near=" + zone,
                        "--role=quorummq-full-access");
            }
        }
        if (isSpread) {
            run("tenant", "set", tenant, "spread=1");
        }
    }

    void deleteTenant() {
        for (var zone : ZONES.toCharArray()) {
            List.of(producer(zone), consumer(zone)).forEach(login -> run("credential", "remove", login.secretId()));
        }
        run("tenant", "delete", tenant);
    }

    /** Applies the node's own settings together with the given address settings, diverts and addresses. */
    void configure(String addressSettings, String diverts, String addresses) throws IOException {
        var own = Files.readString(cluster.nodes().get(0).home().resolve("etc/broker.xml"));
        var file = Files.writeString(
                directory.resolve("applied.xml"),
                own.replace(
                                "</address-settings>",
                                addressSettings + "</address-settings><diverts>" + diverts + "</diverts>")
                        .replace("</addresses>", addresses + "</addresses>"));
        run("config", "apply", file.toString(), "--yes");
    }

    void crash() throws Exception {
        cluster.killAll();
        startAll();
    }

    /** Kills the node that leads the newest shard. */
    void failOver() throws Exception {
        var shard = Collections.max(shards.values());
        var leader = cluster.awaitLeader(shard, START_MAX);
        leader.kill();
        cluster.awaitOtherLeader(shard, leader, START_MAX);
        startAll();
    }

    void restore() throws Exception {
        var backup = Files.createTempDirectory(directory, "backup").resolve("backup");
        run("backup", backup.toString());
        cluster.killAll();
        for (var node : cluster.nodes()) {
            FileTrees.delete(node.data());
            copyFiles(directory.resolve(node.label()), node.data());
            var result = node.command("restore", backup.toString());
            assertThat(result.isSuccess()).as(result.toString()).isTrue();
        }
        FileTrees.delete(backup);
        startAll();
        run("cluster", "resume");
        awaitServing();
    }

    /** Moves a zone to a new shard, unless the tenant stays on one or the split would reorder waiting messages. */
    void split(char zone) {
        if (isSpread) {
            var result = command("shard", "split", "--tenant=" + tenant, "--prefix=" + zone, "--yes");
            if (result.exitCode() == 0) {
                shards.put(zone, shardCount() - 1);
            } else {
                assertThat(result.output()).contains("would overtake them");
            }
            awaitServing();
        }
    }

    /** Moves each producer's login to the next zone, unless it has a prepared transaction. */
    void moveProducers(boolean mayBeRejected) {
        for (var zone : ZONES.toCharArray()) {
            var next = zoneAfter(producerZones.get(zone), 1);
            var result = command("credential", "set", producer(zone).secretId(), "--near=" + next);
            if (result.exitCode() == 0) {
                producerZones.put(zone, next);
            } else {
                assertThat(mayBeRejected && result.output().contains("prepared XA"))
                        .as(result.output())
                        .isTrue();
            }
        }
    }

    static char zoneAfter(char zone, int steps) {
        return ZONES.charAt((ZONES.indexOf(zone) + steps) % ZONES.length());
    }

    private static void copyFiles(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (var file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private void startAll() throws Exception {
        cluster.startAll();
        cluster.awaitStarted(START_MAX);
        awaitServing();
    }

    private void awaitServing() {
        await().pollInSameThread()
                .atMost(START_MAX)
                .until(() -> command("shard", "list").exitCode() == 0
                        && command("shard", "outboxes").exitCode() == 0);
    }

    private int shardCount() {
        return JsonCodec.parse(run("shard", "list", "--json"), ShardListing.class)
                .shards()
                .size();
    }

    int shardOf(char zone) {
        return shards.get(zone);
    }

    int shardOfProducer(char zone) {
        return shards.get(producerZones.get(zone));
    }

    boolean isSpread() {
        return isSpread;
    }

    /** Returns the text that precedes a name in its address. */
    String prefix() {
        return tenant.equals("default") ? "" : tenant + ".";
    }

    Credential producer(char zone) {
        return new Credential("AKIDproducer" + zone, KEY);
    }

    Credential consumer(char zone) {
        return new Credential("AKIDconsumer" + zone, KEY);
    }

    /** Returns a client of the node that the number selects. */
    Client client(Protocol protocol, Credential login, int number) {
        var node = cluster.nodes().get(number % cluster.nodes().size());
        var http = URI.create("http://" + node.at(Port.CMQ));
        return switch (protocol) {
            case CORE, AMQP, OPENWIRE -> new JmsLibraryClient(protocol, node.at(Port.CORE), login);
            case BARE_AMQP -> new BareAmqpClient(node.socketAddress(Port.AMQP), login);
            case STOMP -> new StompClient(node.socketAddress(Port.CORE), login);
            case MQTT -> new MqttClient(node.at(Port.CORE), login);
            case REST -> new RestClient(http, login);
            case CMQ -> new CmqApiClient(http, login);
        };
    }

    /** Returns the outboxes that have messages. Callers that wait at the same time share one listing. */
    List<OutboxListing.Entry> outboxes() {
        var askedNanos = System.nanoTime();
        synchronized (this) {
            if (listedNanos - askedNanos < 0) {
                listedNanos = System.nanoTime();
                outboxes = JsonCodec.parse(run("shard", "outboxes", "--json"), OutboxListing.class);
            }
            return outboxes.outboxes();
        }
    }

    /** Returns the number of messages in the delay buckets and in memory. */
    long delayedMessages() throws IOException {
        var sum = 0.0;
        for (var node : cluster.nodes()) {
            sum += node.metric("quorummq_delayed_messages");
        }
        return (long) sum;
    }

    void verifyBalance() throws Exception {
        assertThat(new ClusterBalance(cluster).violations())
                .as("messages that are unaccounted for")
                .isEmpty();
    }

    /** Returns the last lines in which the nodes warn or report a closed connection. */
    String recentWarnings() {
        var lines = cluster.nodes().stream()
                .flatMap(node -> node.output().lines())
                .filter(Pattern.compile("WARN|ERROR|Clos(ed|ing) .*connection").asPredicate())
                .toList();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - WARNINGS_MAX), lines.size()));
    }

    void keepLogs(Path target) throws IOException {
        cluster.keepLogs(target);
    }

    private String run(String... words) {
        var result = command(words);
        assertThat(result.exitCode())
                .as("%s: %s", List.of(words), result.output())
                .isZero();
        return result.output();
    }

    private InProcessCommand command(String... words) {
        return InProcessCommand.run(InstanceDirectory.at(cluster.nodes().get(0).home()), words);
    }

    @Override
    public String toString() {
        return directory.getFileName().toString();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
