/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

/**
 * The feature level of the cluster: what every node that may become the leader can read. Code that stores or sends anything that an
 * earlier version cannot read calls {@link #allows} first, and behaves like the earlier version until it returns true.
 */
@FunctionalInterface
public interface FeatureLevel {
    /** Credentials may have roles and a second key. */
    int ROLES = 2;

    /** CMQ's topics and subscriptions, message replay, tenants, rate limits and half messages. */
    int TOPICS = 3;

    /** MQTT sessions have owners; decision 19 lists everything that this level stores. */
    int OWNERSHIP = 4;

    /** The level of a broker that does not share its data with nodes of another version. */
    FeatureLevel LATEST = needed -> true;

    /** Whether the cluster has reached this level. Once true, it stays true. Cheap enough to call for each message. */
    boolean allows(int needed);
}
