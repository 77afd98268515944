/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.control.protocol.AdminRequests.AddCredentialRequest;
import io.quorummq.control.protocol.AdminRequests.AddNodeRequest;
import io.quorummq.control.protocol.AdminRequests.AddTenantCredentialRequest;
import io.quorummq.control.protocol.AdminRequests.AutoSplitRequest;
import io.quorummq.control.protocol.AdminRequests.BackupRequest;
import io.quorummq.control.protocol.AdminRequests.ConfigApplyRequest;
import io.quorummq.control.protocol.AdminRequests.ConfigDiffRequest;
import io.quorummq.control.protocol.AdminRequests.CopiesRequest;
import io.quorummq.control.protocol.AdminRequests.CredentialRequest;
import io.quorummq.control.protocol.AdminRequests.DiscardRequest;
import io.quorummq.control.protocol.AdminRequests.DrainRequest;
import io.quorummq.control.protocol.AdminRequests.MaintenanceRequest;
import io.quorummq.control.protocol.AdminRequests.NodeRequest;
import io.quorummq.control.protocol.AdminRequests.OutboxRequest;
import io.quorummq.control.protocol.AdminRequests.PartialBackupRequest;
import io.quorummq.control.protocol.AdminRequests.RecoverRequest;
import io.quorummq.control.protocol.AdminRequests.RenewalRequest;
import io.quorummq.control.protocol.AdminRequests.ReplaceNodeRequest;
import io.quorummq.control.protocol.AdminRequests.ResolveRequest;
import io.quorummq.control.protocol.AdminRequests.RevisionRequest;
import io.quorummq.control.protocol.AdminRequests.SetCredentialRequest;
import io.quorummq.control.protocol.AdminRequests.ShardTransferRequest;
import io.quorummq.control.protocol.AdminRequests.SplitRequest;
import io.quorummq.control.protocol.AdminRequests.SpreadRequest;
import io.quorummq.control.protocol.AdminRequests.StatusRequest;
import io.quorummq.control.protocol.AdminRequests.ZoneRequest;
import io.quorummq.core.credential.Credential;
import java.time.Duration;

/**
 * The commands that the command line and the console send to a cluster. A command that only nodes send is declared beside
 * its handler.
 */
public final class AdminCommands {
    /** A node that knows no leader responds with its local view. */
    public static final CommandType<StatusRequest, ClusterStatus> STATUS = CommandType.reading(
            "status", Target.REPLICA, StatusRequest.class, ClusterStatus.class, Duration.ofSeconds(15));

    public static final CommandType<AddNodeRequest, AdmissionResponse> ADD = CommandType.audited(
            "add", Target.METADATA_LEADER, AddNodeRequest.class, AdmissionResponse.class, Duration.ofSeconds(90));

    public static final CommandType<ReplaceNodeRequest, AdmissionResponse> REPLACE = CommandType.audited(
            "replace",
            Target.METADATA_LEADER,
            ReplaceNodeRequest.class,
            AdmissionResponse.class,
            Duration.ofSeconds(90));

    /** Responds once the node is no longer a voting member. */
    public static final CommandType<NodeRequest, Empty> REMOVE = CommandType.audited(
            "remove", Target.METADATA_LEADER, NodeRequest.class, Empty.class, Duration.ofSeconds(90));

    /** Responds once the node has been elected, and has either started serving or failed to. */
    public static final CommandType<NodeRequest, LeadershipTransferResponse> TRANSFER = CommandType.audited(
            "transfer",
            Target.SHARD_LEADER,
            NodeRequest.class,
            LeadershipTransferResponse.class,
            Duration.ofSeconds(90));

    /** This is a separate command because earlier versions would ignore the argument and transfer shard 0. */
    public static final CommandType<ShardTransferRequest, LeadershipTransferResponse> SHARD_TRANSFER =
            CommandType.audited(
                    "shard-transfer",
                    Target.METADATA_LEADER,
                    ShardTransferRequest.class,
                    LeadershipTransferResponse.class,
                    Duration.ofSeconds(90));

    /** Takes as long as reading all files does. */
    public static final CommandType<Empty, VerifyReport> VERIFY =
            CommandType.reading("verify", Target.SHARD_LEADER, Empty.class, VerifyReport.class, Duration.ofDays(1));

    public static final CommandType<BackupRequest, BackupResponse> BACKUP =
            CommandType.audited("backup", Target.NODE, BackupRequest.class, BackupResponse.class, Duration.ofHours(12));

    /** This is a separate command because earlier versions would ignore the arguments. */
    public static final CommandType<PartialBackupRequest, BackupResponse> PARTIAL_BACKUP = CommandType.audited(
            "partial-backup", Target.NODE, PartialBackupRequest.class, BackupResponse.class, Duration.ofHours(12));

    /** Responds when the recovery is in the layout. It verifies a backup first, if it is given one. */
    public static final CommandType<RecoverRequest, RecoveryPlan> SHARD_RECOVER = CommandType.audited(
            "shard-recover", Target.METADATA_LEADER, RecoverRequest.class, RecoveryPlan.class, Duration.ofHours(12));

    /** Lists the plugins of all nodes, or only those of the node that receives it. */
    public static final CommandType<StatusRequest, PluginListing> PLUGINS = CommandType.reading(
            "plugins", Target.NODE, StatusRequest.class, PluginListing.class, Duration.ofSeconds(15));

    /** Responds whether the cluster was paused after a restore. */
    public static final CommandType<Empty, Boolean> RESUME =
            CommandType.audited("resume", Target.NODE, Empty.class, Boolean.class, Duration.ofSeconds(90));

    public static final CommandType<RenewalRequest, CertificateRenewalResponse> RENEW = CommandType.audited(
            "renew", Target.NODE, RenewalRequest.class, CertificateRenewalResponse.class, Duration.ofSeconds(15));

    public static final CommandType<Empty, ShardListing> SHARD_LIST =
            CommandType.reading("shard-list", Target.NODE, Empty.class, ShardListing.class, Duration.ofSeconds(30));

    public static final CommandType<Empty, ShardAddedResponse> SHARD_ADD = CommandType.audited(
            "shard-add", Target.METADATA_LEADER, Empty.class, ShardAddedResponse.class, Duration.ofSeconds(30));

    /** Responds when the split has begun. */
    public static final CommandType<SplitRequest, SplitStatus> SHARD_SPLIT = CommandType.audited(
            "shard-split", Target.METADATA_LEADER, SplitRequest.class, SplitStatus.class, Duration.ofSeconds(30));

    /** Works like {@code tenant set spread=1}, for a command that has no credential. */
    public static final CommandType<SpreadRequest, Empty> TENANT_SPREAD = CommandType.audited(
            "tenant-spread", Target.METADATA_LEADER, SpreadRequest.class, Empty.class, Duration.ofSeconds(30));

    /** Reports the split that is running or ended last. */
    public static final CommandType<Empty, SplitStatus> SHARD_SPLIT_STATUS = CommandType.reading(
            "shard-split-status", Target.NODE, Empty.class, SplitStatus.class, Duration.ofSeconds(10));

    public static final CommandType<Empty, OutboxListing> SHARD_OUTBOXES = CommandType.reading(
            "shard-outboxes", Target.NODE, Empty.class, OutboxListing.class, Duration.ofSeconds(30));

    public static final CommandType<OutboxRequest, OutboxContents> SHARD_OUTBOX = CommandType.reading(
            "shard-outbox", Target.NODE, OutboxRequest.class, OutboxContents.class, Duration.ofSeconds(30));

    public static final CommandType<DiscardRequest, OutboxDiscardResponse> SHARD_DISCARD = CommandType.audited(
            "shard-discard", Target.NODE, DiscardRequest.class, OutboxDiscardResponse.class, Duration.ofSeconds(30));

    public static final CommandType<ResolveRequest, Empty> SHARD_RESOLVE = CommandType.audited(
            "shard-resolve", Target.NODE, ResolveRequest.class, Empty.class, Duration.ofSeconds(30));

    public static final CommandType<Empty, PlacementStatus> PLAN = CommandType.reading(
            "plan", Target.METADATA_LEADER, Empty.class, PlacementStatus.class, Duration.ofSeconds(15));

    public static final CommandType<CopiesRequest, PlacementStatus> COPIES = CommandType.audited(
            "copies", Target.METADATA_LEADER, CopiesRequest.class, PlacementStatus.class, Duration.ofSeconds(15));

    public static final CommandType<ZoneRequest, PlacementStatus> ZONE = CommandType.audited(
            "zone", Target.METADATA_LEADER, ZoneRequest.class, PlacementStatus.class, Duration.ofSeconds(15));

    public static final CommandType<DrainRequest, PlacementStatus> DRAIN = CommandType.audited(
            "drain", Target.METADATA_LEADER, DrainRequest.class, PlacementStatus.class, Duration.ofSeconds(15));

    public static final CommandType<MaintenanceRequest, PlacementStatus> MAINTENANCE = CommandType.audited(
            "maintenance",
            Target.METADATA_LEADER,
            MaintenanceRequest.class,
            PlacementStatus.class,
            Duration.ofSeconds(15));

    public static final CommandType<AutoSplitRequest, PlacementStatus> AUTO_SPLIT = CommandType.audited(
            "auto-split",
            Target.METADATA_LEADER,
            AutoSplitRequest.class,
            PlacementStatus.class,
            Duration.ofSeconds(15));

    /** Validates the settings and compares them with the cluster's. */
    public static final CommandType<ConfigDiffRequest, ConfigReport> CONFIG_DIFF = CommandType.reading(
            "config-diff", Target.METADATA_LEADER, ConfigDiffRequest.class, ConfigReport.class, Duration.ofMinutes(1));

    /** The handlers of this command and of those that change credentials write their own audit entries. */
    public static final CommandType<ConfigApplyRequest, ConfigReport> CONFIG_APPLY = CommandType.writing(
            "config-apply",
            Target.METADATA_LEADER,
            ConfigApplyRequest.class,
            ConfigReport.class,
            Duration.ofMinutes(4));

    public static final CommandType<Empty, ConfigHistory> CONFIG_HISTORY = CommandType.reading(
            "config-history", Target.METADATA_LEADER, Empty.class, ConfigHistory.class, Duration.ofSeconds(30));

    /** Responds with the text of a {@link ConfigRevision}. */
    public static final CommandType<RevisionRequest, String> CONFIG_SHOW = CommandType.reading(
            "config-show", Target.METADATA_LEADER, RevisionRequest.class, String.class, Duration.ofSeconds(30));

    public static final CommandType<Empty, CredentialListing> CREDENTIAL_LIST = CommandType.reading(
            "credential-list", Target.METADATA_LEADER, Empty.class, CredentialListing.class, Duration.ofSeconds(30));

    public static final CommandType<AddCredentialRequest, Empty> CREDENTIAL_ADD = CommandType.writing(
            "credential-add", Target.METADATA_LEADER, AddCredentialRequest.class, Empty.class, Duration.ofSeconds(30));

    /** This is a separate command because the first release would ignore the roles and grant all permissions. */
    public static final CommandType<AddCredentialRequest, Empty> CREDENTIAL_ADD_WITH_ROLES = CommandType.writing(
            "credential-add-with-roles",
            Target.METADATA_LEADER,
            AddCredentialRequest.class,
            Empty.class,
            Duration.ofSeconds(30));

    /** This is a separate command because a leader without tenants would grant access to everything. */
    public static final CommandType<AddTenantCredentialRequest, Empty> CREDENTIAL_ADD_TO_TENANT = CommandType.writing(
            "credential-add-to-tenant",
            Target.METADATA_LEADER,
            AddTenantCredentialRequest.class,
            Empty.class,
            Duration.ofSeconds(30));

    /** This command and {@link #CREDENTIAL_SET_NEAR} are separate because earlier versions would ignore {@code near}. */
    public static final CommandType<AddTenantCredentialRequest, Empty> CREDENTIAL_ADD_NEAR = CommandType.writing(
            "credential-add-near",
            Target.METADATA_LEADER,
            AddTenantCredentialRequest.class,
            Empty.class,
            Duration.ofSeconds(30));

    public static final CommandType<SetCredentialRequest, Empty> CREDENTIAL_SET = CommandType.writing(
            "credential-set", Target.METADATA_LEADER, SetCredentialRequest.class, Empty.class, Duration.ofSeconds(30));

    public static final CommandType<SetCredentialRequest, Empty> CREDENTIAL_SET_NEAR = CommandType.writing(
            "credential-set-near",
            Target.METADATA_LEADER,
            SetCredentialRequest.class,
            Empty.class,
            Duration.ofSeconds(30));

    /** This is a separate command because earlier versions would ignore {@code ifRevision}. */
    public static final CommandType<SetCredentialRequest, Empty> CREDENTIAL_SET_IF = CommandType.writing(
            "credential-set-if",
            Target.METADATA_LEADER,
            SetCredentialRequest.class,
            Empty.class,
            Duration.ofSeconds(30));

    public static final CommandType<CredentialRequest, Empty> CREDENTIAL_REMOVE = CommandType.writing(
            "credential-remove", Target.METADATA_LEADER, CredentialRequest.class, Empty.class, Duration.ofSeconds(30));

    private AdminCommands() {}

    /** Asks for the status of all replicas, or only for that of the one that receives the call. */
    public static Call<ClusterStatus> status(boolean isOwn) {
        return Call.of(STATUS, new StatusRequest(isOwn));
    }

    /** Returns the oldest command that can transfer the leadership of the shard. It is sent to shard 0. */
    public static Call<LeadershipTransferResponse> transfer(int shard, String node) {
        return shard == 0
                ? Call.of(TRANSFER, new NodeRequest(node))
                : Call.of(SHARD_TRANSFER, new ShardTransferRequest(shard, node));
    }

    /** Returns the oldest command that can express all properties of the credential. */
    public static Call<Empty> addCredential(Credential added) {
        var roles = String.join(",", added.roles());
        if (added.tenant().isDefault() && added.near().isEmpty()) {
            return addCredential(added.secretId(), added.secretKey(), roles);
        }
        return Call.of(
                added.near().isPresent() ? CREDENTIAL_ADD_NEAR : CREDENTIAL_ADD_TO_TENANT,
                new AddTenantCredentialRequest(
                        added.secretId(),
                        added.secretKey(),
                        roles,
                        added.tenant().value(),
                        added.near().orElse(null)));
    }

    /** Works like {@link #addCredential(Credential)} for the default tenant, with roles that are separated by commas. */
    public static Call<Empty> addCredential(String secretId, String secretKey, String roles) {
        return Call.of(CREDENTIAL_ADD_WITH_ROLES, new AddCredentialRequest(secretId, secretKey, roles));
    }
}
