/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import static io.quorummq.cli.cluster.StopCheckTest.status;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cli.RootCommand;
import io.quorummq.cluster.FakeCluster;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.protocol.AdmissionResponse;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.PlacementStatus;
import io.quorummq.control.protocol.PlacementStatus.MoveEntry;
import io.quorummq.control.protocol.PlacementStatus.NodeEntry;
import io.quorummq.core.thread.Poller;
import io.quorummq.replication.identity.ClusterConfiguration;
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
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PlacementCommandsTest {
    private static final NodeAddress N1 = new NodeAddress("127.0.0.1", 7400);
    private static final NodeAddress N2 = new NodeAddress("127.0.0.1", 7401);
    private static final String HEALTHY = "leader follower follower";
    private static final byte[] REJECTED = {};
    private static final NodeEntry DRAINING = new NodeEntry("n2", null, true, 0, List.of(1), List.of(0));
    private static final NodeEntry DRAINED = new NodeEntry("n2", null, true, 0, List.of(), List.of());
    private static final PlacementStatus BUSY = new PlacementStatus(
            3,
            5400,
            List.of(
                    new NodeEntry("n1", "east", false, 0, List.of(1, 2), List.of(1, 2)),
                    DRAINING,
                    new NodeEntry("n3", "west", false, 700, List.of(2), List.of())),
            List.of(move(43)),
            List.of(
                    new MoveEntry(2, null, "n4", "too few", 0, 0),
                    new MoveEntry(3, "n1", null, "too many", 0, 0),
                    new MoveEntry(4, "n1", "n1", "lost", 0, 0)),
            List.of("n5 is full"),
            List.of(2));

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final FakeCluster nodes = new FakeCluster();
    private final Map<String, Deque<byte[]>> responses = new HashMap<>();
    private final AtomicLong nanos = new AtomicLong();

    @TempDir
    private Path directory = Path.of("");

    @BeforeEach
    void createInstance() throws IOException {
        var home = InstanceDirectory.at(directory);
        Files.createDirectories(home.etc());
        new ClusterConfiguration(new UUID(1, 1), "n1", Map.of("n1", N1, "n2", N2)).write(home.cluster());
        nodes.at(N1, this::nextResponse);
    }

    @Test
    void planShowsNodesMovesAndObstacles() {
        respond("plan", JsonCodec.bytes(BUSY));

        assertThat(run("plan")).isZero();

        assertThat(out).hasToString("""
                copies: 3
                  NODE  ZONE  STATE                        REPLICAS  LEADER OF
                  n1    east  ok                           1, 2      1, 2
                  n2    -     draining                     1         0
                  n3    west  unreachable for 11 min 40 s  2         -
                maintenance: ends in 1 h 30 min
                under-replicated shards: 2
                running: move shard 1 from n2 to n4, 43% of 100 MB (n2 is being drained)
                planned: copy shard 2 to n4 (too few)
                planned: remove shard 3 from n1 (too many)
                planned: rebuild shard 4 on n1 (lost)
                obstacle: n5 is full
                """);
    }

    @Test
    void waitingForThePlanPrintsOnlyJsonToStandardOutput() {
        respond("plan", REJECTED, JsonCodec.bytes(BUSY), placement(DRAINED));

        assertThat(run("plan --wait --json")).isZero();

        assertThat(out).hasToString(new String(placement(DRAINED), UTF_8) + "\n");
        assertThat(err.toString()).contains("running: move shard 1");
    }

    @Test
    void waitingForThePlanFailsAfterTheTimeout() {
        respond("plan", JsonCodec.bytes(BUSY));

        assertThat(run("plan --wait --timeout 5")).isEqualTo(1);

        assertThat(err.toString()).contains("still running or planned after 5 s");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            copies 5           | copies      | {count=5}
            copies all         | copies      | {count=all}
            zone n2 east       | zone        | {name=east, node=n2}
            zone n2 --clear    | zone        | {node=n2}
            drain n2 --no-wait | drain       | {node=n2}
            drain n2 --cancel  | drain       | {cancel=true, node=n2}
            maintenance 2h     | maintenance | {seconds=7200}
            maintenance 7d     | maintenance | {seconds=604800}
            maintenance off    | maintenance | {seconds=0}
            auto-split on      | auto-split  | {}
            auto-split off     | auto-split  | {cancel=true}
            """)
    void commandSendsOneRequest(String words, String command, String arguments) {
        respond(command, JsonCodec.bytes(BUSY));

        assertThat(run(words)).as(err.toString()).isZero();

        assertThat(nodes.requests()).hasSize(1);
        assertThat(new TreeMap<>(nodes.requests().get(0).arguments())).hasToString(arguments);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "copies 2",
                "copies 16",
                "copies many",
                "zone n2",
                "zone n2 east --clear",
                "maintenance 169h",
                "maintenance 0s",
                "maintenance 2",
                "auto-split yes"
            })
    void invalidCommandSendsNothing(String words) {
        assertThat(run(words)).isEqualTo(2);

        assertThat(nodes.requests()).isEmpty();
    }

    @Test
    void addSendsTheZoneOnlyToALeaderThatSupportsIt() {
        respond("plan", REJECTED, JsonCodec.bytes(BUSY));
        respond("add", JsonCodec.bytes(new AdmissionResponse("n3", new UUID(0, 3), N2)));

        assertThat(run("add n3=127.0.0.1:7402 --zone east")).isEqualTo(1);
        assertThat(run("add n3=127.0.0.1:7402 --zone east")).isZero();

        assertThat(nodes.requests()).extracting(ClusterRequest::command).containsExactly("plan", "plan", "add");
        assertThat(nodes.requests().get(2).arguments().get("zone")).isEqualTo("east");
    }

    @Test
    void drainSurvivesALeaderChangeAndWaitsForTheLastLeadership() {
        respond("drain", placement(DRAINING));
        respond(
                "plan",
                placement(DRAINING, move(41)),
                placement(DRAINING, move(49)),
                placement(DRAINING, move(95)),
                placement(new NodeEntry("n2", null, true, 0, List.of(), List.of(0))),
                REJECTED,
                placement(DRAINED));

        assertThat(run("drain n2")).isZero();

        assertThat(out).hasToString("""
                Draining n2
                n2 has 1 data shard and is the leader of 1 shard
                running: move shard 1 from n2 to n4, 40% of 100 MB (n2 is being drained)
                running: move shard 1 from n2 to n4, 90% of 100 MB (n2 is being drained)
                n2 has 0 data shards and is the leader of 1 shard
                status unavailable, retrying: there is no leader
                n2 is drained. To remove it, run 'quorummq cluster remove n2'.
                """);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0    | n4 is full | making no progress (n4 is full);
            3600 |            | making no progress (maintenance ends in 1 h);
            0    |            | making no progress; it stays in effect
            """)
    void drainFailsWithoutProgress(long maintenanceSeconds, String obstacle, String message) {
        var planned = maintenanceSeconds > 0 ? List.of(move(0)) : List.<MoveEntry>of();
        var obstacles = obstacle == null ? List.<String>of() : List.of(obstacle);
        respond("drain", placement(DRAINING));
        respond(
                "plan",
                JsonCodec.bytes(new PlacementStatus(
                        3, maintenanceSeconds, List.of(DRAINING), List.of(), planned, obstacles, List.of())));

        assertThat(run("drain n2")).isEqualTo(1);

        assertThat(err.toString()).contains(message);
    }

    @Test
    void drainFailsWhenItIsCanceledOrTheClusterStaysUnavailable() {
        respond("drain", placement(DRAINING));
        respond(
                "plan",
                placement(DRAINING),
                placement(new NodeEntry("n2", null, false, 0, List.of(1), List.of())),
                REJECTED);

        assertThat(run("drain n2")).isEqualTo(1);
        assertThat(run("drain n2")).isEqualTo(1);

        assertThat(err).hasToString("quorummq: the drain of n2 was canceled\nquorummq: there is no leader\n");
    }

    @Test
    void statusOfSeveralShardsIncludesThePlacement() {
        respond("status", JsonCodec.bytes(status(HEALTHY, HEALTHY)));
        respond("plan", JsonCodec.bytes(BUSY));

        assertThat(run("status")).isZero();
        assertThat(out.toString()).endsWith("""
                maintenance: ends in 1 h 30 min
                under-replicated shards: 2
                running: move shard 1 from n2 to n4, 43% of 100 MB (n2 is being drained)
                """);
        assertThat(run("status --json")).isZero();
        assertThat(out.toString()).endsWith(",\"placement\":" + new String(JsonCodec.bytes(BUSY), UTF_8) + "}\n");
    }

    @Test
    void statusSucceedsWithoutThePlacement() {
        var status = JsonCodec.bytes(status(HEALTHY, HEALTHY));
        respond("status", status);

        assertThat(run("status --json")).isZero();

        assertThat(out).hasToString(new String(status, UTF_8) + "\n");
    }

    @Test
    void statusOfOneShardDoesNotRequestThePlacement() {
        respond("status", JsonCodec.bytes(status(HEALTHY)));

        assertThat(run("status")).isZero();

        assertThat(nodes.requests()).hasSize(1);
    }

    @Test
    void canStopNamesTheShardsAtRisk() {
        respond("status", JsonCodec.bytes(status(HEALTHY, "leader follower behind")));

        assertThat(run("status --can-stop n3")).isZero();
        assertThat(run("status --can-stop n2")).isEqualTo(1);
        assertThat(out).hasToString("""
                n3 can be stopped safely
                n2 cannot be stopped safely:
                  shard 1 would have 1 of 3 replicas up to date, and needs 2
                """);
        assertThat(run("status --can-stop n2 --json")).isEqualTo(1);
        assertThat(out.toString()).endsWith("\"canStop\":{\"node\":\"n2\",\"safe\":false,\"shards\":[\"1\"]}}\n");
    }

    @Test
    void replaceWaitsOnlyForTheShardsThatTheNodeHas() {
        respond("replace", JsonCodec.bytes(new AdmissionResponse("n2", new UUID(0, 2), N2)));
        respond(
                "status",
                JsonCodec.bytes(status(HEALTHY, "leader - follower", "leader behind follower")),
                JsonCodec.bytes(status(HEALTHY, "leader - follower", HEALTHY)));

        assertThat(run("replace n2")).isZero();

        assertThat(out.toString()).endsWith("n2: shard 2: ok, 5,000 entries behind\nn2 has caught up\n");
    }

    private static MoveEntry move(long percent) {
        return new MoveEntry(1, "n2", "n4", "n2 is being drained", percent << 20, 100L << 20);
    }

    private static byte[] placement(NodeEntry node, MoveEntry... running) {
        return JsonCodec.bytes(
                new PlacementStatus(3, 0, List.of(node), List.of(running), List.of(), List.of(), List.of()));
    }

    /** Sets the responses to a command. The last one is repeated. */
    private void respond(String command, byte[]... inOrder) {
        responses.put(command, new ArrayDeque<>(List.of(inOrder)));
    }

    private byte[] nextResponse(ClusterRequest request) throws PeerRejectedException {
        var left = responses.getOrDefault(request.command(), new ArrayDeque<>(List.of(REJECTED)));
        var response = left.size() > 1 ? left.removeFirst() : left.getFirst();
        if (response.length == 0) {
            throw new PeerRejectedException("there is no leader");
        }
        return response;
    }

    private int run(String words) {
        var arguments = new ArrayList<>(List.of(("cluster " + words).split(" ", -1)));
        arguments.add("--home=" + directory);
        var command = new ClusterCommand(
                nodes,
                InstantSource.system(),
                new SecureRandom(),
                new Poller(nanos::get, time -> nanos.addAndGet(time.toNanos())));
        return RootCommand.commandLine(command)
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments.toArray(String[]::new));
    }
}
