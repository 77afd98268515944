/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.core.ConfigurationException;
import io.quorummq.replication.peer.NodeAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OldNodeCheckTest {
    private final Map<String, CompletableFuture<byte[]>> responses = new HashMap<>();
    private final List<String> halts = new ArrayList<>();
    private int storedLevel = 1;
    private final OldNodeCheck check = new OldNodeCheck(
            Map.of("n2", new NodeAddress("n2", 1), "n3", new NodeAddress("n3", 1)),
            (node, service, request, limit) ->
                    responses.getOrDefault(node.host(), CompletableFuture.failedFuture(new IOException("down"))),
            () -> storedLevel,
            (code, reason, cause) -> halts.add(reason));

    @ParameterizedTest
    @CsvSource({
        "5, 5, follower, node n2 runs a release before 0.5.0",
        "1, 3, none, node n2 runs a release before 0.5.0",
        "5, 6, leader, node n2 leads the cluster at feature level 5"
    })
    void refusesToJoinOlderNodes(int level, int supported, String role, String reason) {
        run("n2", level, supported, role, "ok");
        run("n3", level, 7, "follower", "ok");

        assertThatThrownBy(check::start)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(reason, "shows level 6", "stop all nodes");
    }

    @Test
    void refusesToJoinTheReleaseWithoutLevels() {
        respond("n3", "{'shards':[{'replicas':[{'role':'leader','state':'ok'}]}]}");

        assertThatThrownBy(check::start).hasMessageContaining("node n3 runs a release before 0.5.0");
    }

    @Test
    void startsOnOldDataBesideStoppedAndUpgradedNodes() {
        run("n2", 4, 7, "follower", "ok");

        assertThatCode(check::start).doesNotThrowAnyException();
    }

    @Test
    void startsBesideNodesOfThePreviousReleaseThatHaveNotReadTheirLevel() {
        run("n2", 1, 6, "none", "starting");
        run("n3", 1, 6, "leader", ReplicaStatus.OPENING);

        assertThatCode(check::start).doesNotThrowAnyException();
    }

    @Test
    void oldNodeDoesNotKeepOthersOutOfAnUpgradedCluster() {
        run("n2", 5, 5, "follower", "ok");
        run("n3", 6, 6, "leader", "ok");

        assertThatCode(check::start).doesNotThrowAnyException();
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void silentNodeDoesNotDelayTheStartInAnUpgradedCluster() {
        responses.put("n2", new CompletableFuture<>());
        run("n3", 6, 6, "follower", "ok");

        check.start();
    }

    @Test
    void haltsIfAnOlderNodeStartsBeforeTheDataIsRaised() {
        var task = check.periodicTasks().get(0).action();
        task.run();
        assertThat(halts).isEmpty();

        run("n2", 5, 5, "follower", "ok");
        task.run();
        assertThat(halts).singleElement().asString().contains("node n2 runs a release before 0.5.0");

        storedLevel = 6;
        task.run();
        assertThat(halts).hasSize(1);
    }

    private void run(String node, int level, int supported, String role, String state) {
        respond(
                node,
                "{'level':%d,'shards':[{'replicas':[{'role':'%s','state':'%s','level':%d}]}]}"
                        .formatted(level, role, state, supported));
    }

    private void respond(String node, String json) {
        responses.put(
                node, CompletableFuture.completedFuture(json.replace('\'', '"').getBytes(UTF_8)));
    }
}
