/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cli.RootCommand;
import io.quorummq.cli.admin.CredentialCommand;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cluster.FakeCluster;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.metadata.ReplicatedFeatureLevel;
import io.quorummq.control.protocol.AdmissionResponse;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.ClusterStatus.ShardStatus;
import io.quorummq.control.protocol.CredentialListing;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.LeadershipTransferResponse;
import io.quorummq.control.protocol.VerifyReport;
import io.quorummq.control.protocol.VerifyReport.ReplicaReport;
import io.quorummq.control.protocol.VerifyReport.ShardReport;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialFile;
import io.quorummq.core.thread.Poller;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.IdentityFiles;
import io.quorummq.replication.identity.MemberIdentity;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerRejectedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Isolated("says where the installation is")
final class ClusterCommandTest {
    private static final NodeAddress N1 = new NodeAddress("127.0.0.1", 7400);
    private static final UUID NEW = new UUID(2, 2);
    private static final byte[] DONE = "{}".getBytes(UTF_8);

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final FakeCluster nodes = new FakeCluster();
    private final AtomicLong nanos = new AtomicLong();

    @TempDir
    private Path directory = Path.of("");

    private InstanceDirectory home = InstanceDirectory.at(directory);

    @BeforeEach
    void makeHome() throws IOException {
        System.setProperty(
                "quorummq.app", Path.of("..").toAbsolutePath().normalize().toString());
        home = InstanceDirectory.at(directory.resolve("n1"));
        Files.createDirectories(home.etc());
        Files.createDirectories(home.data());
        var addresses = new LinkedHashMap<String, NodeAddress>();
        addresses.put("n1", N1);
        addresses.put("n2", new NodeAddress("127.0.0.1", 7401));
        new ClusterConfiguration(new UUID(1, 1), "n1", addresses).write(home.cluster());
        CredentialFile.create(home.credentials(), new Credential("AKIDseed", "seed"));
        Files.writeString(home.brokerXml(), brokerXml("<!-- ${quorummq.cmq.port:8080} -->"));
        Files.writeString(home.logConfiguration(), "log");
    }

    private static String brokerXml(String core) {
        return "<configuration xmlns='urn:activemq'><core xmlns='urn:activemq:core'>" + core
                + "</core></configuration>";
    }

    @AfterEach
    void forgetInstallation() {
        System.clearProperty("quorummq.app");
    }

    @Test
    void statusPrintsHumanReadableTable() {
        nodes.at(N1, request -> status(replica("n1", "leader", 0), replica("n2", "follower", 1234)));

        assertThat(run("cluster", "status")).isZero();

        assertThat(out.toString().lines())
                .containsExactly(
                        "cluster c",
                        "level 1, held back by n2 (1)",
                        "going back: still possible to a version of level 1, until the last node is upgraded",
                        "shard 0: leader n1, term 7",
                        "  NODE  ADDRESS  ROLE      APPLIED  FSYNCED  LAG ENTRIES  LAG BYTES  CLOCK   STATE",
                        "  n1    h:1      leader    5        6        0            ?          +0.0 s  ok",
                        "  n2    h:1      follower  5        6        1,234        ?          +0.0 s  ok",
                        "warning: look");
    }

    @Test
    void terminalShowsTheLevelThatACompletedUpgradeHasReached() {
        var level = ReplicatedFeatureLevel.OWN;
        var replicas = List.of(new ReplicaStatus("n1", "u", "h:1", "leader", 5, 6, 0, 0, null, "ok", level, null));
        var status = new ClusterStatus("c", List.of(new ShardStatus("0", "n1", 7, replicas)), List.of(), level);

        ClusterReportPrinter.print(status, new Terminal(true, Poller.SYSTEM), new PrintWriter(out, true));

        assertThat(out.toString()).contains("level " + level).doesNotContain("going back");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            n1 | 2 | 3 |  2 | still possible to a version of level 2
            n1 | 2 | 3 | -1 | still possible to a version of level 2
            n1 | 2 | 3 |  3 | too late
            n1 | 3 | 3 |  3 | not possible to a version below level 3
            n1 | 3 | 3 |  1 | not possible to a version below level 3
               | 1 | 3 | -1 | not known while nobody leads
            """)
    void statusShowsWhetherDowngradeIsPossible(String leader, int inForce, int ofFirst, int ofSecond, String words) {
        var replicas = List.of(
                new ReplicaStatus("n1", "u", "h:1", "leader", 5, 6, 0, 0, null, "ok", ofFirst, null),
                new ReplicaStatus("n2", "v", "h:2", "follower", 5, 6, 0, 0, null, "ok", ofSecond, null));
        var status = new ClusterStatus("c", List.of(new ShardStatus("0", leader, 7, replicas)), List.of(), inForce);
        nodes.at(N1, request -> JsonCodec.bytes(status));

        run("cluster", "status");

        assertThat(out.toString()).contains("going back: " + words);
    }

    @Test
    void downgradeIsPossibleWhileAShardDoesNotServe() {
        var shards = List.of(
                new ShardStatus("0", "n1", 7, List.of(replica("n1", "leader", 0))),
                new ShardStatus("1", null, 7, List.of(replica("n1", "follower", 0))));
        nodes.at(
                N1,
                request -> JsonCodec.bytes(new ClusterStatus("c", shards, List.of(), 1).withAwaitedShardWarnings()));

        run("cluster", "status");

        assertThat(out.toString()).contains("going back: still possible", "stays at 1 until shard 1 serves");
    }

    @Test
    void statusWithJsonPrintsClusterResponse() {
        nodes.at(N1, request -> status(replica("n1", "leader", 0)));

        run("cluster", "status", "--json");

        assertThat(JsonCodec.parse(out.toString(), ClusterStatus.class).cluster())
                .isEqualTo("c");
    }

    @Test
    void statusExitsWithOneWhenThereIsNoLeader() {
        var shard = new ShardStatus("0", null, 7, List.of(replica("n1", "follower", 0)));
        nodes.at(N1, request -> JsonCodec.bytes(new ClusterStatus("c", List.of(shard), List.of(), 1)));

        assertThat(run("cluster", "status")).isEqualTo(1);
        assertThat(run("cluster", "status", "--json")).isEqualTo(1);
        assertThat(out.toString()).contains("shard 0: no leader");
    }

    @Test
    void unreachableClusterPrintsOneLineAndExitsWithOne() {
        assertThat(run("cluster", "status")).isEqualTo(1);
        assertThat(err.toString().lines())
                .singleElement()
                .asString()
                .startsWith("quorummq: no node of the cluster responded: n1 (127.0.0.1:7400)");
    }

    @Test
    void invalidInstanceDirectoryExitsWithTwo() {
        assertThat(run(new String[] {"cluster", "status"}, directory.resolve("none")))
                .isEqualTo(2);
    }

    @Test
    void addAdmitsNodeAndCreatesItsInstanceDirectory() {
        nodes.at(
                N1,
                request -> JsonCodec.bytes(new AdmissionResponse(
                        "n3", NEW, NodeAddress.of(request.arguments().get("address")))));
        var bundle = directory.resolve("n3");

        int code = run("cluster", "add", "n3=127.0.0.1", "--directory", bundle.toString(), "--port-offset", "2");

        assertThat(code).as(err.toString()).isZero();
        assertThat(nodes.requests())
                .singleElement()
                .isEqualTo(new ClusterRequest("add", Map.of("node", "n3", "address", "127.0.0.1:7402")));
        assertThat(ClusterConfiguration.read(InstanceDirectory.at(bundle).cluster())
                        .self())
                .isEqualTo("n3");
        assertThat(InstanceDirectory.at(bundle).brokerXml())
                .hasContent(brokerXml("<!-- ${quorummq.cmq.port:8082} -->"));
        assertThat(ClusterConfiguration.read(home.cluster()).nodes()).containsKey("n3");
        assertThat(out.toString()).contains("Admitted n3 as member " + NEW, bundle + "/bin/quorummq run");
    }

    @Test
    void addRejectsExistingNode() {
        assertThat(run("cluster", "add", "n2=127.0.0.1:7409")).isEqualTo(2);
        assertThat(err.toString()).contains("node n2 already exists", "quorummq cluster replace n2");
        assertThat(nodes.requests()).isEmpty();
    }

    @Test
    void addAndReplaceRejectTheEndpointOfAnotherNode() {
        assertThat(run("cluster", "add", "n3=127.0.0.1")).isEqualTo(1);
        assertThat(run("cluster", "replace", "n2", "--node", "127.0.0.1:7400")).isEqualTo(1);

        assertThat(err.toString().lines())
                .hasSize(2)
                .allMatch(line -> line.startsWith("quorummq: node n1 already uses 127.0.0.1:7400; give n"));
        assertThat(nodes.requests()).isEmpty();
    }

    @Test
    void rejectedAddLeavesClusterConfigurationUnchanged() {
        nodes.at(N1, request -> {
            throw new PeerRejectedException("another change of members is under way");
        });

        assertThat(run("cluster", "add", "n3=127.0.0.1:7402")).isEqualTo(1);

        assertThat(err.toString()).isEqualTo("quorummq: another change of members is under way\n");
        assertThat(ClusterConfiguration.read(home.cluster()).nodes()).doesNotContainKey("n3");
    }

    @Test
    void replaceWaitsUntilNewMemberHasCaughtUp() {
        var answers = new ArrayDeque<>(List.of(
                status(replica("n1", "leader", 0), replica("n2", "follower", 0)),
                status(joined("joining", -1, "fetches a snapshot")),
                status(joined("follower", 5000, "catches up")),
                status(joined("follower", 1, "ok"))));
        nodes.at(N1, request -> answer(request, answers));

        int code = run("cluster", "replace", "n2");

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString().lines())
                .containsSubsequence(
                        "Admitted n2 as member " + NEW,
                        "n2: waiting for the node to be started",
                        "n2: fetches a snapshot",
                        "n2: catches up, 5,000 entries behind",
                        "n2 has caught up");
        assertThat(nodes.requests().get(0))
                .isEqualTo(new ClusterRequest("replace", Map.of("node", "n2", "address", "127.0.0.1:7401")));
    }

    @Test
    void replaceStopsWaitingAfterTimeout() {
        var answers = new ArrayDeque<>(List.of(status(replica("n1", "leader", 0))));
        nodes.at(N1, request -> answer(request, answers));

        assertThat(run("cluster", "replace", "n2", "--node", "127.0.0.1:7501", "--timeout", "3"))
                .isEqualTo(1);

        assertThat(err.toString()).contains("n2 has not caught up within 3 s", "continues in the background");
        assertThat(ClusterConfiguration.read(home.cluster()).address("n2").port())
                .isEqualTo(7501);
    }

    @Test
    void replaceRejectsUnknownNode() {
        assertThat(run("cluster", "replace", "n9")).isEqualTo(2);
        assertThat(err.toString()).contains("there is no node n9; allowed: one of n1, n2");
    }

    @Test
    void removeAndTransferSendNodeId() {
        nodes.at(N1, request -> DONE);

        assertThat(run("cluster", "transfer", "n2")).isZero();
        assertThat(run("cluster", "remove", "n2")).isZero();

        assertThat(nodes.requests())
                .filteredOn(request -> !request.command().equals("status"))
                .containsExactly(
                        new ClusterRequest("transfer", Map.of("node", "n2")),
                        new ClusterRequest("remove", Map.of("node", "n2")));
        assertThat(ClusterConfiguration.read(home.cluster()).nodes()).containsOnlyKeys("n1");
        assertThat(out.toString()).endsWith("Removed n2\n");
        assertThat(err.toString()).contains("stop n2 if it is still running");
    }

    @Test
    void transferToNodeThatCannotServeFailsWithoutRetry() {
        nodes.at(N1, request -> JsonCodec.bytes(new LeadershipTransferResponse("n2 was elected and could not serve")))
                .at(new NodeAddress("127.0.0.1", 7401), request -> DONE);

        assertThat(run("cluster", "transfer", "n2")).isEqualTo(1);

        assertThat(err.toString()).isEqualTo("quorummq: n2 was elected and could not serve\n");
        assertThat(nodes.requests()).hasSize(1);
    }

    @Test
    void verifyExitsWithZeroOnlyIfReplicasAgree() {
        nodes.at(N1, request -> JsonCodec.bytes(report(true)));
        assertThat(run("cluster", "verify")).isZero();
        assertThat(out.toString()).contains("shard 0 at index 9", "all replicas agree");

        nodes.at(N1, request -> JsonCodec.bytes(report(false)));
        assertThat(run("cluster", "verify")).isEqualTo(1);
        assertThat(out.toString()).contains("damage on n1: journal-1 at 4096", "the replicas do not agree");
    }

    @Test
    void credentialCommandsUseFileBeforeFirstStart() {
        assertThat(run("credential", "add", "jms", "--role=amq")).isZero();
        assertThat(run("credential", "list")).isZero();

        assertThat(out.toString()).endsWith("AKIDseed roles=\njms roles=amq\n");
        assertThat(nodes.requests()).isEmpty();
    }

    @Test
    void credentialCommandsUseClusterAfterFirstStart() {
        new IdentityFiles(home.data())
                .write(new MemberIdentity(new UUID(1, 1), "n1", NEW, MemberIdentity.State.MEMBER, Map.of()));
        nodes.at(N1, request -> switch (request.command()) {
            case "credential-list" ->
                JsonCodec.bytes(CredentialListing.of(List.of(new Credential("AKIDcluster", "k"))));
            case "credential-add-with-roles" -> throw new PeerRejectedException("credential jms exists already");
            default -> DONE;
        });

        assertThat(run("credential", "list", "--keys")).isZero();
        assertThat(run("credential", "remove", "old")).isZero();
        assertThat(out).hasToString("AKIDcluster k roles=\nRemoved old\n");
        assertThat(run("credential", "add", "jms", "--role=amq")).isEqualTo(2);
        assertThat(err).hasToString("quorummq: credential jms exists already\n");
        assertThat(nodes.requests().get(2).arguments().get("secretKey")).hasSize(32);
    }

    @Test
    void addingAUserRequiresAGrant() {
        assertThat(run("credential", "add", "jms", "--secret-key=keyOfTheTestUser"))
                .isEqualTo(2);
        assertThat(err.toString()).contains("user jms needs a grant");

        assertThat(run("credential", "add", "jms", "--secret-key=keyOfTheTestUser", "--role=amq", "--role=ops"))
                .isZero();
        assertThat(run("credential", "add", "nobody", "--secret-key=keyOfTheTestUser", "--role="))
                .isZero();
        assertThat(run("credential", "set", "jms", "--role=ops", "--secret-key=secondKeyOfTheUser", "--overlap"))
                .isZero();
        assertThat(run("credential", "list")).isZero();
        assertThat(run("credential", "list", "--keys")).isZero();

        assertThat(out.toString()).endsWith("""
                AKIDseed roles=
                jms roles=ops older-key=valid
                nobody roles=
                AKIDseed seed roles=
                jms secondKeyOfTheUser roles=ops older-key=keyOfTheTestUser
                nobody keyOfTheTestUser roles=
                """);
    }

    @Test
    void rejectsThirdKeyUntilOlderKeyIsRemoved() {
        assertThat(run("credential", "set", "AKIDseed", "--secret-key=secondKeyOfTheUser", "--overlap"))
                .isZero();
        assertThat(run("credential", "set", "AKIDseed", "--new-key", "--overlap"))
                .isEqualTo(2);
        assertThat(err.toString()).contains("already has two keys");

        assertThat(run(
                        "credential",
                        "set",
                        "AKIDseed",
                        "--remove-older-key",
                        "--secret-key=thirdKeyOfTheUser",
                        "--overlap"))
                .isZero();

        assertThat(run("credential", "list", "--keys")).isZero();
        assertThat(out.toString()).endsWith("AKIDseed thirdKeyOfTheUser roles= older-key=secondKeyOfTheUser\n");
    }

    @Test
    void sendsRolesOnlyInCommandsThatOlderNodesReject() {
        new IdentityFiles(home.data())
                .write(new MemberIdentity(new UUID(1, 1), "n1", NEW, MemberIdentity.State.MEMBER, Map.of()));
        nodes.at(N1, request -> DONE);

        assertThat(run("credential", "add", "jms", "--role=a", "--role=b")).isZero();
        assertThat(run("credential", "set", "jms", "--role=")).isZero();

        assertThat(nodes.requests().get(0).command()).isEqualTo("credential-add-with-roles");
        assertThat(nodes.requests().get(0).arguments().get("roles")).isEqualTo("a,b");
        assertThat(nodes.requests().get(1).command()).isEqualTo("credential-set");
        assertThat(nodes.requests().get(1).arguments().get("roles")).isEmpty();
    }

    private static byte[] answer(ClusterRequest request, Deque<byte[]> statuses) {
        if (request.command().equals("replace")) {
            return JsonCodec.bytes(new AdmissionResponse(
                    "n2", NEW, NodeAddress.of(request.arguments().get("address"))));
        }
        return statuses.size() > 1 ? statuses.removeFirst() : statuses.getFirst();
    }

    private static VerifyReport report(boolean isAgreed) {
        var damage = isAgreed ? List.<String>of() : List.of("journal-1 at 4096");
        return new VerifyReport(
                isAgreed, List.of(new ShardReport("0", 9, List.of(new ReplicaReport("n1", "abc", "ok", damage)))));
    }

    private static byte[] status(ReplicaStatus... replicas) {
        return JsonCodec.bytes(
                new ClusterStatus("c", List.of(new ShardStatus("0", "n1", 7, List.of(replicas))), List.of("look"), 1));
    }

    private static ReplicaStatus replica(String id, String role, long lag) {
        return new ReplicaStatus(
                id, "u", "h:1", role, 5, 6, lag, ClusterStatus.UNKNOWN, 0.04, "ok", id.equals("n1") ? 2 : 1, null);
    }

    private static ReplicaStatus joined(String role, long lag, String state) {
        return new ReplicaStatus(
                "n2", NEW.toString(), "h:1", role, 5, 6, lag, ClusterStatus.UNKNOWN, null, state, 1, null);
    }

    private int run(String... arguments) {
        return run(arguments, home.directory());
    }

    private int run(String[] arguments, Path at) {
        var line = RootCommand.commandLine(
                        new ClusterCommand(
                                nodes,
                                InstantSource.system(),
                                new SecureRandom(),
                                new Poller(nanos::get, time -> nanos.addAndGet(time.toNanos()))),
                        new CredentialCommand(nodes, new SecureRandom()))
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true));
        var rest = new String[arguments.length + 2];
        System.arraycopy(arguments, 0, rest, 0, arguments.length);
        rest[arguments.length] = "--home";
        rest[arguments.length + 1] = at.toString();
        return line.execute(rest);
    }
}
