/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.config.UserMigration;
import io.quorummq.control.configuration.AppliedConfiguration;
import io.quorummq.control.configuration.StoredPermissions;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.metadata.BrokerConfigFingerprint;
import io.quorummq.control.metadata.ClusterCredentials;
import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.metadata.LeaderInitializer;
import io.quorummq.control.metadata.ReplicatedFeatureLevel;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.file.DurableFile;
import io.quorummq.node.restore.RestoredUsers;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** This node's view of the metadata that shard 0 replicates. */
record ClusterMetadata(
        ClusterFiles files,
        ReplicatedFeatureLevel level,
        ClusterCredentials credentials,
        ReplicatedLayout layout,
        AppliedConfiguration applied,
        LeaderInitializer initializer,
        StoredPermissions permissions) {
    /** Loads the node's own copies, which apply until its replica of shard 0 has caught up. */
    static ClusterMetadata of(NodeResources node, Shards shards) {
        var home = node.home();
        var files = new ClusterFiles(() -> shards.find(0)
                .orElseThrow(() -> new IllegalStateException("shard 0 has not been created yet"))
                .state()
                .store());
        var applied = new AppliedConfiguration(files, home.configurationFiles(), node.configuration());
        var level = new ReplicatedFeatureLevel(files, ReplicatedFeatureLevel.OWN);
        var isRestored = new RestoredUsers(home).isMarked();
        var credentials = new ClusterCredentials(
                files, new DurableFile(home.credentials()), () -> isRestored || applied.hasPermissions());
        var layout = new ReplicatedLayout(files, new DurableFile(home.layout()));
        var hasExternalLogins = NodeLogins.settingsOf(node.configuration()).isEnabled();
        var users = new UserMigration(home, node.random(), hasExternalLogins).users();
        var initializer = new LeaderInitializer(
                node.self(), fingerprint(node, applied), files, credentials, users, level.maxSupported());
        return new ClusterMetadata(
                files,
                level,
                credentials,
                layout,
                applied,
                initializer,
                new StoredPermissions(applied, level, shards, node.wall()));
    }

    private static Supplier<BrokerConfigFingerprint> fingerprint(NodeResources node, AppliedConfiguration applied) {
        var configuration = node.configuration();
        var properties = configuration.clusterWideProperties();
        var journalFileBytes = configuration.journalFileBytes();
        var whole = BrokerConfigFingerprint.of(
                node.home().brokerXml(), configuration.included(), properties, journalFileBytes);
        var remainder = BrokerConfigFingerprint.ofRestartSections(applied.ownDocument(), properties, journalFileBytes);
        return () -> applied.current().isPresent() ? remainder : whole;
    }

    /** Returns a function that raises the feature level, or empty if this node is not the leader of shard 0. */
    Optional<IntFunction<CompletableFuture<Void>>> levelRaiser(Shards shards) {
        return shards.metadata().serving().map(serving -> next -> initializer.raiseLevel(serving.files(), next));
    }
}
