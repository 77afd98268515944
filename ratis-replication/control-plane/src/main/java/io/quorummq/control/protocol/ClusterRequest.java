/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.core.credential.Credential;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An administrative request to the cluster, such as {@code {"command": "replace", "node": "n2"}}. It is sent to the
 * service {@value #SERVICE} on the peer port. A follower forwards requests that only the leader can execute.
 */
public record ClusterRequest(String command, Map<String, String> arguments) {
    /** The name of the peer service that handles these requests. */
    public static final String SERVICE = "cluster";

    /** Requests a {@link ClusterStatus}. A node that knows no leader responds with its local view. */
    public static final String STATUS = "status";
    /** Adds a node. Takes {@value #NODE} and {@value #ADDRESS}; the response is an {@link AdmissionResponse}. */
    public static final String ADD = "add";
    /**
     * Replaces a node. Takes {@value #NODE}, and {@value #ADDRESS} if the endpoint changes; the response is an
     * {@link AdmissionResponse}.
     */
    public static final String REPLACE = "replace";
    /**
     * Removes a node. Takes {@value #NODE}; the response is an empty object, sent once the node is no longer a voting
     * member.
     */
    public static final String REMOVE = "remove";
    /**
     * Transfers leadership. Takes {@value #NODE}; the response is a {@link LeadershipTransferResponse}, sent once that node has been
     * elected and has either started serving or failed to.
     */
    public static final String TRANSFER = "transfer";
    /**
     * Works like {@link #TRANSFER} for the shard in {@value #SHARD}. This is a separate command because earlier versions
     * would ignore the argument and transfer shard 0.
     */
    public static final String SHARD_TRANSFER = "shard-transfer";

    /** Lists the shards. The response is a {@link ShardListing}. */
    public static final String SHARD_LIST = "shard-list";

    /** Adds an empty shard. The response is a {@link ShardAddedResponse}. */
    public static final String SHARD_ADD = "shard-add";

    /**
     * Starts moving a tenant to a new shard, or with {@value #DRY_RUN} only checks that this is possible. Takes
     * {@value #TENANT}, and optionally {@value #RANGE} and {@value #CONFIRMED}; the response is a {@link SplitStatus}.
     */
    public static final String SHARD_SPLIT = "shard-split";

    /** Lists the messages that wait to be forwarded between shards. The response is an {@link OutboxListing}. */
    public static final String SHARD_OUTBOXES = "shard-outboxes";

    /** Lists the first messages in the outbox that {@link #SHARD} has for the address {@link #NAME}. */
    public static final String SHARD_OUTBOX = "shard-outbox";

    /** Discards up to {@link #COUNT} of the first messages in the outbox that {@link #SHARD} has for {@link #NAME}. */
    public static final String SHARD_DISCARD = "shard-discard";

    /** Requests the {@link SplitStatus} of the split that is running or ended last. */
    public static final String SHARD_SPLIT_STATUS = "shard-split-status";

    /** Requests the {@link PlacementStatus}. The five commands that follow respond with it too. */
    public static final String PLAN = "plan";

    /** Sets the number of replicas of each data shard. Takes {@value #COUNT}, which may be {@value #ALL}. */
    public static final String COPIES = "copies";

    /** Assigns {@value #NODE} to the zone in {@value #NAME}, or to none without that argument. */
    public static final String ZONE = "zone";

    /** Starts moving all replicas off {@value #NODE}, or with {@value #CANCEL} lets it have replicas again. */
    public static final String DRAIN = "drain";

    /** Pauses the planner for {@value #SECONDS}, or ends the pause if that is 0. */
    public static final String MAINTENANCE = "maintenance";

    /** Turns automatic splits on, or with {@value #CANCEL} off. */
    public static final String AUTO_SPLIT = "auto-split";

    /**
     * Validates the {@code broker.xml} in {@value #SETTINGS} and compares it with the cluster's settings. Also takes the
     * requester's {@value #NODE}; the response is a {@link ConfigReport}.
     */
    public static final String CONFIG_DIFF = "config-diff";

    /**
     * Works like {@link #CONFIG_DIFF} and applies the settings, provided that {@value #REVISION} is still in effect.
     * Optionally takes {@value #CONFIRMED} and {@value #RESTORED}.
     */
    public static final String CONFIG_APPLY = "config-apply";

    /** Lists the configuration revisions. The response is a {@link ConfigHistory}. */
    public static final String CONFIG_HISTORY = "config-history";

    /** Requests the text of a {@link ConfigRevision}: the one in {@value #REVISION}, or else the one in effect. */
    public static final String CONFIG_SHOW = "config-show";

    /** Verifies the replicas. The response is a {@link VerifyReport}. */
    public static final String VERIFY = "verify";
    /**
     * Writes a backup. Takes {@value #DIRECTORY}, a path on the machine of the receiving node; the response is a
     * {@link BackupResponse}.
     */
    public static final String BACKUP = "backup";
    /**
     * Requests the term and index of a log entry that follows all acknowledged writes. Only nodes send this request.
     */
    public static final String BARRIER = "barrier";
    /** Lists the credentials. The response is a {@link CredentialListing}. */
    public static final String CREDENTIAL_LIST = "credential-list";
    /** Adds a credential. Takes {@value #SECRET_ID} and {@value #SECRET_KEY}; the response is an empty object. */
    public static final String CREDENTIAL_ADD = "credential-add";
    /**
     * Adds a credential with {@value #ROLES}. This is a separate command because nodes of the first release would
     * ignore the roles and create an unrestricted credential.
     */
    public static final String CREDENTIAL_ADD_WITH_ROLES = "credential-add-with-roles";

    /**
     * Adds a credential to a tenant. This is a separate command because a leader without tenant support would ignore
     * the tenant argument and create a credential with access to everything.
     */
    public static final String CREDENTIAL_ADD_TO_TENANT = "credential-add-to-tenant";

    /**
     * Updates a credential. Takes {@value #SECRET_ID} and the changes, applied in this order: {@value #ROLES},
     * {@value #DROP_OLDER_KEY}, and {@value #SECRET_KEY}, which adds a key while the previous one stays valid. The
     * response is an empty object.
     */
    public static final String CREDENTIAL_SET = "credential-set";
    /**
     * Works like {@link #CREDENTIAL_ADD_TO_TENANT} and also takes {@value #NEAR}. This command and the next are separate
     * because earlier versions would ignore that argument.
     */
    public static final String CREDENTIAL_ADD_NEAR = "credential-add-near";

    /** Works like {@link #CREDENTIAL_SET} and also takes {@value #NEAR}, which is empty to remove the name. */
    public static final String CREDENTIAL_SET_NEAR = "credential-set-near";

    /** Removes a credential. Takes {@value #SECRET_ID}; the response is an empty object. */
    public static final String CREDENTIAL_REMOVE = "credential-remove";

    /**
     * Renews a node's certificate in two steps. Given {@value #NODE}, that node responds with a new public key in a
     * {@link CertificateRenewalResponse}. Given also a {@value #CERTIFICATE} for that key and the {@value #AUTHORITY}, both in
     * PEM format, the node installs them.
     */
    public static final String RENEW = "renew";

    public static final String SHARD = "shard";
    public static final String NODE = "node";
    public static final String COUNT = "count";
    public static final String ALL = "all";
    public static final String NAME = "name";
    public static final String SECONDS = "seconds";
    public static final String ADDRESS = "address";
    public static final String DIRECTORY = "directory";
    public static final String SECRET_ID = "secretId";
    public static final String TENANT = "tenant";
    public static final String SECRET_KEY = "secretKey";
    public static final String NEAR = "near";
    public static final String SETTINGS = "settings";
    public static final String REVISION = "revision";
    /** The argument that names the revision to which a rollback returns. */
    public static final String RESTORED = "restored";
    /** The argument that holds comma-separated role names. */
    public static final String ROLES = "roles";
    /** The argument that describes the requester for the audit log. Any request may include it. */
    public static final String BY = "by";

    /** A flag argument; its value is ignored. */
    public static final String DROP_OLDER_KEY = "dropOlderKey";

    /** A flag argument; its value is ignored. */
    public static final String DRY_RUN = "dryRun";

    /** A flag argument; its value is ignored. */
    public static final String CANCEL = "cancel";

    /** The argument that holds the stored form of a range of names. */
    public static final String RANGE = "range";

    /** A flag argument that confirms the risks of a split or a configuration change; its value is ignored. */
    public static final String CONFIRMED = "confirmed";

    public static final String CERTIFICATE = "certificate";
    public static final String AUTHORITY = "authority";

    private static final String COMMAND = "command";

    /** Makes a defensive copy of the arguments. */
    public ClusterRequest {
        arguments = Map.copyOf(arguments);
    }

    /** Creates a request without arguments. */
    public static ClusterRequest of(String command) {
        return new ClusterRequest(command, Map.of());
    }

    /** Creates a request to transfer the leadership of the receiving shard to a node. */
    public static ClusterRequest transfer(String node) {
        return of(TRANSFER).with(NODE, node);
    }

    /** Creates a request to add the credential, using the oldest command that can express all of its properties. */
    public static ClusterRequest addCredential(Credential added) {
        var roles = added.roles();
        var request = added.tenant().isDefault()
                ? of(roles == null ? CREDENTIAL_ADD : CREDENTIAL_ADD_WITH_ROLES)
                : of(CREDENTIAL_ADD_TO_TENANT).with(TENANT, added.tenant().value());
        if (added.near().isPresent()) {
            request = of(CREDENTIAL_ADD_NEAR)
                    .with(TENANT, added.tenant().value())
                    .with(NEAR, added.near().get());
        }
        return (roles == null ? request : request.with(ROLES, String.join(",", roles)))
                .with(SECRET_ID, added.secretId())
                .with(SECRET_KEY, added.secretKey());
    }

    /** Returns a copy of this request with an additional argument. */
    public ClusterRequest with(String name, String value) {
        var more = new LinkedHashMap<>(arguments);
        more.put(name, value);
        return new ClusterRequest(command, more);
    }

    /** Returns a required argument, or throws {@link IllegalArgumentException} if it is missing. */
    public String argument(String name) {
        var value = arguments.get(name);
        if (value == null) {
            throw new IllegalArgumentException(
                    "the cluster administration request '" + command + "' is missing the argument " + name);
        }
        return value;
    }

    /**
     * Returns whether the request is read-only, so that it can safely be retried on another node if one does not
     * respond.
     */
    boolean isReadOnly() {
        return command.equals(STATUS)
                || command.equals(PLAN)
                || command.equals(SHARD_LIST)
                || command.equals(SHARD_OUTBOXES)
                || command.equals(SHARD_OUTBOX)
                || command.equals(SHARD_SPLIT_STATUS)
                || command.equals(CONFIG_DIFF)
                || command.equals(CONFIG_HISTORY)
                || command.equals(CONFIG_SHOW)
                || command.equals(CREDENTIAL_LIST)
                || command.equals(VERIFY);
    }

    /**
     * Parses a serialized request.
     *
     * @throws IllegalArgumentException if the bytes are not a valid request
     */
    public static ClusterRequest parse(byte[] bytes) {
        var members = Json.parse(bytes);
        var arguments = new LinkedHashMap<String, String>();
        members.forEach((name, value) -> {
            if (!name.equals(COMMAND)) {
                arguments.put(name, String.valueOf(value));
            }
        });
        return new ClusterRequest(Json.of(members).text(COMMAND), arguments);
    }

    public byte[] bytes() {
        var members = new LinkedHashMap<String, Object>();
        members.put(COMMAND, command);
        members.putAll(arguments);
        return Json.bytes(members);
    }

    /** Omits the arguments, so that secrets never appear in a log. */
    @Override
    public String toString() {
        return "ClusterRequest[" + command + "]";
    }
}
