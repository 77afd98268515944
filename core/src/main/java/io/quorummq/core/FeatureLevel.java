/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

/**
 * The feature level of the cluster, which identifies the data formats that every potential leader can read. Code that
 * stores or sends anything an earlier version cannot read must call {@link #allows} first, and must behave like the
 * earlier version until it returns true.
 */
@FunctionalInterface
public interface FeatureLevel {
    /** The level at which credentials may have roles and a second key. */
    int ROLES = 2;

    /** The level that adds CMQ topics and subscriptions, message replay, tenants, rate limits and half messages. */
    int TOPICS = 3;

    /** The level at which MQTT sessions have owners. Decision 19 lists everything that this level stores. */
    int OWNERSHIP = 4;

    /** The level at which a cluster may have several shards. */
    int SHARDS = 4;

    /** The level at which a shard may have replicas on only some nodes, and a cluster more than nine nodes. */
    int PLACEMENT = 4;

    /** The level at which a tenant's names may be spread over several shards. */
    int SPREAD = 4;

    /** The level at which a queue may be paused or have an acknowledgement timeout. */
    int DELIVERY_CONTROL = 4;

    /** The level at which nodes ask each other about their scheduled backups, so that only one writes each. */
    int SCHEDULED_BACKUPS = 4;

    /** The level at which external users may log in, own stored objects and appear in forwarded requests. */
    int EXTERNAL_LOGINS = 4;

    /** The level at which {@code config apply} may replace the live settings of {@code broker.xml}. */
    int LIVE_CONFIGURATION = 4;

    /** The level at which a full page file has a summary of its messages. */
    int PAGE_SUMMARIES = 4;

    /** The level at which a follower forwards small requests to the leader over one shared stream. */
    int CALL_STREAMS = 4;

    /** The level at which nodes ask each other to list and discard the messages in outboxes. */
    int OUTBOX_CONTROL = 5;

    /** The level at which a shard is asked what a login would leave behind before the login moves. */
    int LOGIN_MOVE_CHECK = 5;

    /** The level at which a forwarded message counts its hops, and a dead letter can bypass the owner's diverts. */
    int HOP_COUNT = 5;

    /** The level at which a connection consumes the queues of other shards, and a transaction may have branches on them. */
    int REMOTE_CONSUMERS = 5;

    /** The level at which a split can spread its tenant. */
    int SPREAD_COMMAND = 5;

    /** The level at which logs record their dependencies and are shipped, and at which a shard can be recovered. */
    int DISASTER_RECOVERY = 5;

    /** Nodes ask each other for their plugins. */
    int PLUGINS = 5;

    /** The level at which the paging directory of a drained address gives up its address file. */
    int DRAINED_PAGES = 5;

    /** The level at which a credential may have address roles, which restrict it even without security settings. */
    int ADDRESS_ROLES = 6;

    /** The level at which every node decodes all AMQP descriptors, so that annotations and properties may have them. */
    int AMQP_DESCRIPTORS = 6;

    /** The level from which a new cluster records at which level it began, which 0.5.0 reads while it leads. */
    int FOUNDING_LEVEL = 6;

    /** The level at which every node understands the token that a core client returns when it reconnects. */
    int RECONNECT_TOKENS = 6;

    /** The level at which a qualified queue may have attributes, and shards relay the requests for one. */
    int QUALIFIED_QUEUES = 6;

    /** The level at which a forwarded AMQP message names its producer's connection, which {@code noLocal} compares. */
    int FORWARDED_CONNECTION_ID = 6;

    /** The level at which shards ask each other about send rules, client IDs, check-backs and heuristic outcomes. */
    int SHARD_QUERIES = 6;

    /** The level at which nodes send the kind of an error beside its text. */
    int ERROR_KINDS = 6;

    /** The level at which a stopping node asks the leaders to drain the connections that it relays. */
    int RELAY_DRAIN = 6;

    /** The level at which a leader tells a relaying node whether its client is streaming. */
    int RELAY_PACING = 6;

    /** The level at which {@code ::} is escaped in MQTT topics and client ids. */
    int MQTT_COLONS = 6;

    /** The level at which shards store, and tell each other, which messages an application may have seen. */
    int REDELIVERED_FLAG = 6;

    /** The level at which readers of the logs verify their history, archives have unique names, and a standby is told of its removal. */
    int VERIFIED_COPIES = 6;

    /** The level at which all shards of a tenant are closed before it is deleted, and a leftover part can be restored. */
    int TENANT_CLOSING = 6;

    /** The level at which a queue's attributes may be outside CMQ's ranges. */
    int NATIVE_RANGES = 6;

    /** The level at which full access and read-only access are stored as roles. */
    int NAMED_ACCESS = 7;

    /** The level at which a key that never signs is stored as a verifier. */
    int KEY_VERIFIERS = 7;

    /** The level at which a subscription records its owner. */
    int SUBSCRIPTION_OWNERS = 7;

    /** The level at which STOMP's {@code /queue/} and {@code /topic/} are prefixes on every acceptor. */
    int STOMP_PREFIXES = 7;

    /** The level at which a shard asks another for the backlog of a stalled subscriber. */
    int BACKLOG_QUERY = 7;

    /** The level at which a shard tells another that a message is rejected because its body was not read. */
    int UNREAD_BODIES = 7;

    /** The level at which an MQTT session stores the packet ids of QoS 1 messages, and may have a queue of its own. */
    int MQTT_RESENDS = 7;

    /** The level at which a slash after a backslash ends a level of an MQTT topic. */
    int MQTT_BACKSLASHES = 7;

    /** The level at which a shard that looks for a name tells the other which ranges it knows. */
    int KNOWN_RANGES = 7;

    /** The level at which a shard asks another whether the duplicate IDs of a transaction are known. */
    int DUPLICATE_QUERY = 7;

    /** The level at which an envelope lets its owner drop the message where a local one would be dropped. */
    int FORWARDED_DROPS = 7;

    /** The level at which an owner tells the shards that send to a name that its rules have changed. */
    int RULE_CHANGES = 7;

    /** The level at which a paged message of a last-value queue is recorded as replaced. */
    int REPLACED_PAGED_VALUES = 7;

    /** The level of a broker that does not share its data with nodes of another version. */
    FeatureLevel LATEST = needed -> true;

    /**
     * Returns whether the cluster has reached the given level. Once true, the result stays true. The call is cheap
     * enough to make for every message.
     */
    boolean allows(int needed);
}
