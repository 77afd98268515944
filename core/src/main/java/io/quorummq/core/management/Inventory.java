/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import java.util.List;

/** What there is in the broker now, as far as one caller may see it. Each answer takes time by its length, and reads no disk. */
public interface Inventory {
    /** The cluster's time, in milliseconds. */
    long now();

    /** Ordered by name, without the broker's own. */
    List<QueueFigures> queues();

    /** Ordered by name. */
    List<TopicFigures> topics();

    /** Of all protocols but CMQ's, the oldest first. */
    List<ConnectionFigures> connections();

    /** Refuses with 4440/10100 if there is no queue of exactly this name. */
    List<ConsumerFigures> consumers(String queue);

    /** A queue; its {@code id} is empty unless CMQ's actions know it. */
    record QueueFigures(QueueDefinition definition, String id, boolean isGoverned, boolean isDurable, Counts counts) {
        public String name() {
            return definition.name();
        }
    }

    /** A topic with the counts of all its subscriptions; its {@code id} is empty unless CMQ's actions know it. */
    record TopicFigures(String name, String id, int subscriptions, long published, Counts counts) {}

    /** Who is at the other end, and since when in milliseconds. */
    record Peer(String user, String protocol, String remoteAddress, String clientId, long since) {
        /** All by which people look for one. */
        public String words() {
            return String.join(" ", user, protocol, remoteAddress, clientId);
        }
    }

    /** A connection. */
    record ConnectionFigures(String id, Peer peer, int sessions, int consumers) {}

    /** A consumer, which holds so many messages that it has not acknowledged. */
    record ConsumerFigures(Peer peer, String selector, long held) {}
}
