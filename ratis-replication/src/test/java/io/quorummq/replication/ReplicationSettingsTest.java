/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.ConfigurationException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ReplicationSettingsTest {
    private static final long HEAP = 1L << 30;

    @Test
    void smallHeapLowersLimitOnPendingWrites() {
        var settings = ReplicationSettings.of(Map.of(), 128L << 20);

        assertThat(settings.raft().writing().waitingBytesMax()).isEqualTo(16L << 20);
    }

    @Test
    void defaultsHaveExpectedValues() {
        var settings = ReplicationSettings.of(Map.of(), HEAP);

        assertThat(settings.raft().electionTimeoutMin()).isEqualTo(Duration.ofMillis(500));
        assertThat(settings.raft().electionTimeoutMax()).isEqualTo(Duration.ofSeconds(1));
        assertThat(settings.raft().segmentBytes()).isEqualTo(4L << 20);
        assertThat(settings.raft().keptCheckpoints()).isEqualTo(1);
        assertThat(settings.raft().checkpointLogBytes()).isEqualTo(64L << 20);
        assertThat(settings.raft().checkpointInterval()).isEqualTo(Duration.ofMinutes(1));
        assertThat(settings.scrubBytesPerSecond()).isEqualTo(4L << 20);
        assertThat(settings.rehearsals()).isEqualTo(3);
        assertThat(settings.port()).isEmpty();
        assertThat(settings.raft().followerLag()).hasMillis(50);
        assertThat(settings.healAfter()).hasMinutes(10);
        assertThat(settings.copyBytesPerSecond()).isEqualTo(50L << 20);
        assertThat(settings.copyDiskPercentMax()).isEqualTo(80);
        assertThat(settings.autoSplit())
                .isEqualTo(new AutoSplitSettings(
                        10_000,
                        Duration.ofMinutes(10),
                        80,
                        50,
                        Duration.ofMinutes(5),
                        Duration.ofSeconds(30),
                        100L << 30));
    }

    @Test
    void removedPropertyIsAcceptedOnlyWithTheValueThatNowApplies() {
        assertThat(ReplicationSettings.of(Map.of("split-spreads-tenants", "false"), 1L << 30)
                        .autoSplit())
                .isEqualTo(ReplicationSettings.of(Map.of(), 1L << 30).autoSplit());
        assertThatThrownBy(() -> ReplicationSettings.of(Map.of("split-spreads-tenants", "true"), 1L << 30))
                .hasMessageContainingAll("split-spreads-tenants", "delete it", "spread=1");
    }

    @Test
    void everyKeyIsRead() {
        var settings = ReplicationSettings.of(
                Map.of(
                        "election-timeout-millis",
                        "2000",
                        "log-segment-megabytes",
                        "16",
                        "kept-checkpoints",
                        "7",
                        "checkpoint-log-megabytes",
                        "512",
                        "checkpoint-interval-seconds",
                        "5",
                        "scrub-megabytes-per-second",
                        "0",
                        "rehearsals",
                        "0",
                        "follower-lag-millis",
                        "0",
                        "port",
                        "7401",
                        "relay-port",
                        "7601"),
                HEAP);

        assertThat(settings.raft().electionTimeoutMin()).isEqualTo(Duration.ofSeconds(2));
        assertThat(settings.raft().electionTimeoutMax()).isEqualTo(Duration.ofSeconds(4));
        assertThat(settings.raft().stepDownWait()).isGreaterThanOrEqualTo(Duration.ofSeconds(4));
        assertThat(settings.raft().segmentBytes()).isEqualTo(16L << 20);
        assertThat(settings.raft().keptCheckpoints()).isEqualTo(7);
        assertThat(settings.raft().checkpointLogBytes()).isEqualTo(512L << 20);
        assertThat(settings.raft().checkpointInterval()).isEqualTo(Duration.ofSeconds(5));
        assertThat(settings.scrubBytesPerSecond()).isZero();
        assertThat(settings.rehearsals()).isZero();
        assertThat(settings.raft().followerLag()).isZero();
        assertThat(settings.port()).hasValue(7401);
        assertThat(settings.relayPort()).hasValue(7601);
    }

    @Test
    void keysForMovingReplicasAreRead() {
        var settings = ReplicationSettings.of(
                Map.of("heal-after-seconds", "0", "copy-megabytes-per-second", "4096", "copy-disk-percent-max", "100"),
                HEAP);

        assertThat(settings.healAfter()).isZero();
        assertThat(settings.copyBytesPerSecond()).isEqualTo(4L << 30);
        assertThat(settings.copyDiskPercentMax()).isEqualTo(100);
        assertThatThrownBy(() -> ReplicationSettings.of(Map.of("copy-disk-percent-max", "0"), HEAP))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("1 to 100");
    }

    @Test
    void everyPeerPortHasAValidDefaultRelayPort() {
        assertThat(ReplicationSettings.defaultRelayPort(7400)).isEqualTo(17_400);
        assertThat(ReplicationSettings.defaultRelayPort(55_535)).isEqualTo(65_535);
        assertThat(ReplicationSettings.defaultRelayPort(55_536)).isEqualTo(45_536);
    }

    @Test
    void unknownOrOutOfRangePropertyIsRejectedByName() {
        assertThatThrownBy(() -> ReplicationSettings.of(Map.of("election-timeout", "500"), HEAP))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("'election-timeout'");
        assertThatThrownBy(() -> ReplicationSettings.of(Map.of("election-timeout-millis", "soon"), HEAP))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("'soon'")
                .hasMessageContaining("50 to 60000");
        assertThatThrownBy(() -> ReplicationSettings.of(Map.of("kept-checkpoints", "-1"), HEAP))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("kept-checkpoints");
    }
}
