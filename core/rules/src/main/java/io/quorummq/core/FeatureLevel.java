/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

/**
 * The feature level of the cluster, which identifies the data formats that every potential leader can read. Code that
 * stores or sends anything an earlier version cannot read must call {@link #allows} first, and must behave like the
 * earlier version until it returns true.
 */
@FunctionalInterface
public interface FeatureLevel {
    /** The level of release 0.5.0. Older data is raised to it when it is opened, and no node joins a cluster that runs below it. */
    int OLDEST = 6;

    /** The level at which full access and read-only access are stored as roles. */
    int NAMED_ACCESS = 7;

    /** The level at which a key that never signs is stored as a verifier. */
    int KEY_VERIFIERS = 7;

    /** The level at which a subscription records its owner. */
    int SUBSCRIPTION_OWNERS = 7;

    /** The level at which every protocol escapes the queue name of a new subscription, and an older one gets a claimant. */
    int SUBSCRIPTION_CLAIMS = 7;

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

    /** The level at which a queue has a back-off and parts of a dead-letter policy, and failures are reported and recorded. */
    int RETRY_POLICIES = 7;

    /** The level at which a copy records its origin ID, a delayed message its sender, and a page's summary its IDs. */
    int MESSAGE_IDS = 7;

    /** The level at which a message records who has edited it, and a queue how far each import has come. */
    int EDITS_AND_IMPORTS = 7;

    /** The level at which an HTTP publish and the copy for a subscribed queue record their topic. */
    int SOURCE_TOPICS = 7;

    /** The level at which a subscription may have more tags and binding keys, and longer keys, than CMQ allows. */
    int LARGE_FILTERS = 7;

    /** The level at which a queue has tags and the attributes of SQS queues, and a message an annotation. */
    int SQS = 7;

    /** The level of a broker that does not share its data with nodes of another version. */
    FeatureLevel LATEST = needed -> true;

    /**
     * Returns whether the cluster has reached the given level. Once true, the result stays true. The call is cheap
     * enough to make for every message.
     */
    boolean allows(int needed);
}
