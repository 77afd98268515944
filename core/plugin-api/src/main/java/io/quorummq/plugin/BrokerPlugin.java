/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugin;

/**
 * The lifecycle of a plugin. The class must be public and have a public constructor without parameters.
 *
 * <p>A node creates an instance each time it becomes the leader of a shard, and calls {@link #configure} and {@link
 * #open} on it. The instance sees only that shard, and is closed when the leadership ends. A node that leads several
 * shards has several instances at the same time.
 */
public interface BrokerPlugin {
    /**
     * Reads and validates the settings. It must have no side effects, because it is also called on instances that are
     * never opened: by {@code quorummq check} and when a node starts.
     *
     * @throws Exception if the settings are invalid; the node prints the message and does not start
     */
    default void configure(PluginContext context) throws Exception {}

    /**
     * Acquires files, connections and threads. Sends wait until a policy is open, so it should be quick.
     *
     * @throws Exception if the plugin cannot work; the broker closes it and tries a new instance a few seconds later. Until then, the shard of a policy refuses all sends with a temporary error
     */
    default void open() throws Exception {}

    /** Releases what {@link #open} acquired, also if that failed. It is not called if the process is killed. */
    default void close() throws Exception {}
}
