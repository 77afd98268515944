/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.replication.peer.NodeAddress;
import org.jspecify.annotations.Nullable;

/** The arguments of the {@link AdminCommands}. Nodes are identified by label. */
public final class AdminRequests {
    private AdminRequests() {}

    /**
     * Asks for the status of the cluster, or of one data shard if it is sent to that shard.
     *
     * @param isOwn whether to report only the receiving replica
     */
    public record StatusRequest(boolean isOwn) {}

    /** Names one node. */
    public record NodeRequest(String node) {}

    /** Describes a new node. */
    public record AddNodeRequest(
            String node, NodeAddress address, @Nullable String zone) {}

    /** Names the node to replace, and the new node's endpoint if that differs. */
    public record ReplaceNodeRequest(String node, @Nullable NodeAddress address) {}

    /** Names a shard and its new leader. */
    public record ShardTransferRequest(int shard, String node) {}

    /**
     * Names what a split moves.
     *
     * @param range the stored form of a range of names, or null for the whole tenant
     * @param isConfirmed whether the split may separate logins from their subscriptions, queues or MQTT sessions
     */
    public record SplitRequest(String tenant, @Nullable String range, boolean isConfirmed, boolean isDryRun) {}

    /** Allows splits inside a tenant, or with {@code cancel} forbids them again. */
    public record SpreadRequest(String tenant, boolean cancel) {}

    /** Names the outbox that a shard has for an address. */
    public record OutboxRequest(int shard, String name) {}

    /** Names an outbox, and the largest number of its first messages to discard. */
    public record DiscardRequest(int shard, String name, long count) {}

    /** Names a transaction branch that is in doubt on a shard, and how it is to end. */
    public record ResolveRequest(int shard, String branch, Outcome outcome) {
        /** The ways in which a branch can end. */
        public enum Outcome {
            COMMIT,
            ROLLBACK
        }
    }

    /** Gives the number of replicas of each data shard, or {@value #ALL}. */
    public record CopiesRequest(String count) {
        public static final String ALL = "all";
    }

    /** Names a node and its zone, which is null for none. */
    public record ZoneRequest(String node, @Nullable String name) {}

    /** Starts or cancels the drain of a node. */
    public record DrainRequest(String node, boolean cancel) {}

    /** Gives the length of the planner's pause, which is 0 to end it. */
    public record MaintenanceRequest(long seconds) {}

    /** Turns automatic splits on, or with {@code cancel} off. */
    public record AutoSplitRequest(boolean cancel) {}

    /** Holds the text of a {@code broker.xml}, and names the node on which the command runs. */
    public record ConfigDiffRequest(String settings, String node) {}

    /**
     * Holds the text of a {@code broker.xml}, and names the node on which the command runs.
     *
     * @param revision the revision that must still be in effect
     * @param restored the revision to which a rollback returns
     */
    public record ConfigApplyRequest(
            String settings,
            String node,
            long revision,
            boolean isConfirmed,
            @Nullable Long restored) {}

    /** Names a configuration revision, or with null the one in effect. */
    public record RevisionRequest(@Nullable Long revision) {}

    /**
     * Names a shard without a majority, and what it continues from unless that is its best replica.
     *
     * @param node the node on which the command runs
     * @param directory a backup on that node's machine
     */
    public record RecoverRequest(
            int shard, String node, @Nullable String directory, boolean isEmpty, boolean isDryRun) {}

    /**
     * Names a directory on the machine of the receiving node, and the data shards that a backup skips.
     *
     * @param shard their numbers, separated by commas
     * @param older the backup that stands in for them, or null if they are left empty
     */
    public record PartialBackupRequest(
            String directory, String shard, @Nullable String older) {}

    /** Names a directory on the machine of the receiving node. */
    public record BackupRequest(String directory) {}

    /**
     * One step of a renewal. Without a certificate, the node responds with a new public key. Given a certificate for
     * that key and the authority's, both in PEM format, it installs them.
     */
    public record RenewalRequest(
            String node,
            @Nullable String certificate,
            @Nullable String authority) {}

    /** Names one credential. */
    public record CredentialRequest(String secretId) {}

    /** Describes a new credential of the default tenant. Its roles are separated by commas. */
    public record AddCredentialRequest(
            String secretId, String secretKey, @Nullable String roles) {}

    /** Describes a new credential of any tenant. Its roles are separated by commas. */
    public record AddTenantCredentialRequest(
            String secretId,
            String secretKey,
            @Nullable String roles,
            String tenant,
            @Nullable String near) {}

    /** Holds a {@link CredentialChange}. */
    public record SetCredentialRequest(
            String secretId,
            @Nullable String roles,
            boolean dropOlderKey,
            @Nullable String secretKey,
            @Nullable String near,
            boolean isConfirmed,
            @Nullable String ifRevision) {}
}
