/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.identity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.thread.Poller;
import io.quorummq.replication.identity.AdmissionLookup.AdmissionResult;
import io.quorummq.replication.identity.MemberIdentity.State;
import io.quorummq.replication.peer.NodeAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when a node that has lost its data is admitted to the cluster again, and when it is not. */
final class AdmissionClientTest {
    private static final UUID ADMITTED = new UUID(6, 6);

    @TempDir
    private Path directory;

    private FormationFixture machines;

    @BeforeEach
    void wipeOne() {
        machines = new FormationFixture(directory, 1);
        machines.wipe("n2");
    }

    @Test
    void admittedNodeAdoptsNewUuid() throws Exception {
        respondsWith("n1", new AdmissionResult.Unknown());
        respondsWith("n3", new AdmissionResult.Open(ADMITTED));

        var identity = machines.start("n2");

        assertThat(identity.member()).isEqualTo(ADMITTED);
        assertThat(identity.state()).isEqualTo(State.JOINING);
        assertThat(identity.state().mayBeginEmpty()).isTrue();
        assertThat(machines.files("n2").identity()).hasValue(identity);
        respondsWith("n3", new AdmissionResult.None());
        assertThat(machines.start("n2")).isEqualTo(identity);
    }

    @Test
    void errorForUnadmittedNodeNamesCommandToRun() {
        respondsWith("n1", new AdmissionResult.None());
        respondsWith("n3", new AdmissionResult.Unknown());

        assertThatThrownBy(() -> machines.start("n2"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("holds no identity")
                .hasMessageContaining("quorummq cluster replace n2");
        assertThat(machines.data("n2")).isEmptyDirectory();
    }

    @Test
    void nodeWaitsWhileThereIsNoLeader() throws Exception {
        respondsWith("n1", new AdmissionResult.Unknown());

        var identity = machines.start("n2", () -> {}, () -> respondsWith("n1", new AdmissionResult.Open(ADMITTED)));

        assertThat(identity.member()).isEqualTo(ADMITTED);
    }

    @Test
    void ignoresAdmissionByLeaderOfAnotherCluster() {
        var foreign = new AdmissionService(
                new UUID(8, 8), label -> CompletableFuture.completedFuture(new AdmissionResult.Open(ADMITTED)));
        machines.network.up(machines.address("n1"), foreign);

        assertThatThrownBy(() -> machines.start("n2")).isInstanceOf(InterruptedException.class);
        assertThat(machines.data("n2")).isEmptyDirectory();
    }

    @Test
    void failsInSingleNodeClusterWithNoOtherNodeToAsk() {
        var alone = new ClusterConfiguration(FormationFixture.CLUSTER, "n2", Map.of("n2", machines.address("n2")));
        var identification = new IdentityResolver(
                alone, machines.files("n2"), machines.network, new Poller(System::nanoTime, time -> {}), new Random(1));

        assertThatThrownBy(identification::identify)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("no other node to ask")
                .hasMessageContaining("quorummq create");
    }

    @Test
    void admissionListRoundTripsThroughText() {
        var first = new AdmissionRecord(
                "n2", ADMITTED, new NodeAddress("::1", 7401), machines.member("n2"), AdmissionRecord.State.OPEN);
        var second = new AdmissionRecord(
                "n4", new UUID(4, 4), new NodeAddress("host", 7400), null, AdmissionRecord.State.DONE);
        var list = AdmissionList.EMPTY.with(first).with(second);

        assertThat(AdmissionList.parse(list.bytes())).isEqualTo(list);
        assertThat(AdmissionList.parse(new byte[0])).isEqualTo(AdmissionList.EMPTY);
        assertThat(list.open("n2")).hasValue(ADMITTED);
        assertThat(list.open("n4")).isEmpty();
    }

    @Test
    void takenAdmissionIsNotOpen() {
        var list = AdmissionList.EMPTY
                .with(new AdmissionRecord("n2", ADMITTED, new NodeAddress("h", 1), null, AdmissionRecord.State.OPEN))
                .with(ADMITTED, AdmissionRecord.State.TAKEN);

        assertThat(list.open("n2")).isEmpty();
        assertThat(list.of("n2"))
                .hasValueSatisfying(found -> assertThat(found.state()).isEqualTo(AdmissionRecord.State.TAKEN));
    }

    @Test
    void rejectsMalformedAdmissionList() {
        for (var text : new String[] {
            "nonsense",
            "quorummq-admissions 2\n",
            "quorummq-admissions 1\nn2 x\n",
            "quorummq-admissions 1\nn2 " + ADMITTED + " h:1 - asleep\n"
        }) {
            assertThatThrownBy(() -> AdmissionList.parse(text.getBytes(UTF_8)))
                    .as(text)
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    private void respondsWith(String label, AdmissionResult answer) {
        machines.network.up(
                machines.address(label),
                new AdmissionService(
                        FormationFixture.CLUSTER,
                        asked -> CompletableFuture.completedFuture(
                                "n2".equals(asked) ? answer : new AdmissionResult.None())));
    }
}
