/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which step a rollout takes in each state. */
final class RolloutTest {
    private static final long UNREACHABLE = -2;
    private static final long SUPERSEDED = -3;

    /** A pod is ready (R), unready (U), down (D) or leaving (L), in lowercase if it is outdated. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # case                                     | pods  | nodes | replicas | partition | refused | actions
            a new StatefulSet is scaled up             | D     | 0 | 3 | 0 |          | scale 3
            the cluster is formed only with all three  | RRU   | 3 | 3 | 0 |          |
            the last outdated pod goes first           | rrR   | 3 | 3 | 0 |          | formed, evict mq-1
            no ready pod stops while one is down       | Drr   | 3 | 3 | 0 |          |
            no ready pod stops while one catches up    | rrU   | 3 | 3 | 0 |          |
            no ready pod stops while one is leaving    | rrl   | 3 | 3 | 0 |          |
            no pod stops that a shard needs            | rrr   | 3 | 3 | 0 | can-stop | formed
            a pod that is down is replaced first       | drr   | 3 | 3 | 0 |          | delete mq-0
            even if there is no majority               | ddu   | 3 | 3 | 0 | can-stop | delete mq-0
            a broken update does not spread            | rdD   | 3 | 3 | 0 |          |
            nor does one that has not been tried       | rdl   | 3 | 3 | 0 |          |
            an update that runs repairs the next pod   | Udd   | 3 | 3 | 0 | can-stop | delete mq-1
            an unready pod that can stop is replaced   | rur   | 3 | 3 | 0 |          | delete mq-1
            an unready pod that a shard needs stays    | rur   | 3 | 3 | 0 | can-stop |
            unready pods do not stop together          | lur   | 3 | 3 | 0 |          |
            the partition keeps the old version        | rRR   | 3 | 3 | 1 |          | formed, done
            a node leaves before its pod stops         | RRRRR | 5 | 3 | 0 |          | formed, drain mq-4, remove mq-4, volume mq-4, scale 4
            a node that cannot be drained stays        | RRRR  | 4 | 3 | 0 | drain    | formed
            a node that a shard needs stays            | RRRR  | 4 | 3 | 0 | can-stop | formed, drain mq-3
            no node leaves while another is down       | RDRR  | 4 | 3 | 0 |          |
            no volume is deleted without a leader      | RRRR  | 4 | 3 | 0 | nodes    | formed
            an interrupted removal is completed        | RRRU  | 3 | 3 | 0 |          | formed, volume mq-3, scale 3
            a node without a pod is removed            | RRR   | 4 | 3 | 0 |          | formed, drain mq-3, remove mq-3, volume mq-3, scale 3
            """)
    void stepIsSafe(String name, String pods, int nodes, int replicas, int partition, String refused, String actions)
            throws Exception {
        var cluster = new FakeCluster(pods, nodes, refused, List.of("mq-0"), new ArrayList<>());
        var rollout = new Rollout(new Rollout.Target("mq", replicas, partition), cluster, cluster, line -> {});

        try {
            if (rollout.step()) {
                cluster.actions().add("done");
            }
        } catch (IOException e) {
            assertThat(e).hasMessage(refused);
        }

        assertThat(String.join(", ", cluster.actions())).as(name).isEqualTo(actions == null ? "" : actions);
    }

    @ParameterizedTest
    @CsvSource({"rrr, mq-2, mq-1", "rRr, mq-2, mq-0", "RRr, mq-2, mq-2", "rrr, mq-2 mq-2 mq-1 mq-1 mq-0, mq-0"})
    void leadersAreReplacedLast(String pods, String leaders, String next) throws Exception {
        var cluster = new FakeCluster(pods, 3, "", List.of(leaders.split(" ")), new ArrayList<>());

        new Rollout(new Rollout.Target("mq", 3, 0), cluster, cluster, line -> {}).step();

        assertThat(cluster.actions()).containsExactly("formed", "evict " + next);
    }

    @Test
    void controllerRollsOutAgainOnlyAfterTheStatefulSetHasChanged() throws Exception {
        var generations =
                List.of(2L, 2L, UNREACHABLE, 2L, 3L, 3L, SUPERSEDED, 3L).iterator();
        var cluster = new FakeCluster("RRR", 3, "", List.of("mq-0"), new ArrayList<>(), generations);
        var log = new ArrayList<String>();
        var rollout = new Rollout(new Rollout.Target("mq", 3, 0), cluster, cluster, line -> log.add("step"));
        var controller = new RolloutController(rollout, cluster, line -> log.add("retry"));

        while (generations.hasNext()) {
            log.add(controller.reconcile() ? "ready;" : "unready;");
        }

        assertThat(String.join(" ", log))
                .isEqualTo("step ready; ready; retry ready; ready; step ready; ready; retry unready; step ready;");
    }

    private record FakeCluster(
            String pods,
            int size,
            String refused,
            List<String> leaders,
            List<String> actions,
            Iterator<Long> generations)
            implements Workload, Membership {
        FakeCluster(String pods, int size, String refused, List<String> leaders, List<String> actions) {
            this(pods, size, refused, leaders, actions, Collections.emptyIterator());
        }

        @Override
        public State read() {
            return new State(
                    IntStream.range(0, pods.length()).mapToObj(this::pod).toList(), false);
        }

        @Override
        public long generation() throws IOException {
            long generation = generations.next();
            if (generation == UNREACHABLE) {
                throw new IOException("the API server is unreachable");
            }
            if (generation == SUPERSEDED) {
                throw new SupersededException("the StatefulSet belongs to another rollout");
            }
            return generation;
        }

        private Pod pod(int ordinal) {
            var letter = pods.charAt(ordinal);
            var phase = switch (Character.toUpperCase(letter)) {
                case 'R' -> Phase.READY;
                case 'U' -> Phase.UNREADY;
                case 'D' -> Phase.DOWN;
                default -> Phase.LEAVING;
            };
            return new Pod("mq-" + ordinal, phase, Character.isLowerCase(letter), "", "");
        }

        @Override
        public void scale(int replicas) {
            actions.add("scale " + replicas);
        }

        @Override
        public void delete(Pod pod) {
            actions.add("delete " + pod.name());
        }

        @Override
        public void evict(Pod pod) {
            actions.add("evict " + pod.name());
        }

        @Override
        public void deleteVolume(String pod) {
            actions.add("volume " + pod);
        }

        @Override
        public void markFormed() {
            actions.add("formed");
        }

        @Override
        public Optional<String> zone(Pod pod) {
            return Optional.empty();
        }

        @Override
        public List<String> nodes() throws IOException {
            refuseIf("nodes");
            return IntStream.range(0, size).mapToObj(ordinal -> "mq-" + ordinal).toList();
        }

        @Override
        public void requireCanStop(String node) throws IOException {
            refuseIf("can-stop");
        }

        @Override
        public void drain(String node) throws IOException {
            refuseIf("drain");
            actions.add("drain " + node);
        }

        @Override
        public void remove(String node) {
            actions.add("remove " + node);
        }

        @Override
        public void assignZones(Map<String, String> zones) {
            actions.add("zones " + zones);
        }

        private void refuseIf(String request) throws IOException {
            if (request.equals(refused)) {
                throw new IOException(request);
            }
        }
    }
}
