/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugin;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.function.LongConsumer;

/** What the broker provides to one instance of a plugin. It is thread-safe, and valid until the instance is closed. */
public interface PluginContext {
    /** Returns the {@code <property>} elements of the plugin in {@code broker.xml}, as an unmodifiable map in their order. */
    Map<String, String> settings();

    /** Returns the instance directory, against which relative paths in the settings should be resolved. */
    Path home();

    /** Returns the number of the shard, which is 0 for an instance that only validates its settings. */
    int shard();

    /** Returns the cluster clock, which never runs backward, even across a failover. */
    InstantSource clock();

    /** Returns a logger that writes to the node's log, by default at level INFO and above. */
    System.Logger logger();

    /**
     * Returns a function that adds to the metric {@code quorummq_plugin_custom_total}. All instances on a node share the count.
     *
     * @param name the value of the label {@code name}: up to 64 lowercase letters, digits and underscores
     * @throws IllegalArgumentException if the name is invalid, or the plugin already has 100 counters
     */
    LongConsumer counter(String name);

    /**
     * Returns a function that counts the uses of a setting, for {@code quorummq plugins} and the metric
     * {@code quorummq_plugin_rule_calls_total}. All instances on a node share the count.
     *
     * @throws IllegalArgumentException if the key is not among the {@link #settings()}
     */
    default LongConsumer ruleCounter(String key) {
        return amount -> {};
    }

    /**
     * Reports a doubtful setting from {@link BrokerPlugin#configure}. {@code quorummq check} prints the first 100 warnings of a
     * plugin, and a starting node logs them.
     */
    default void warn(String text) {
        logger().log(System.Logger.Level.WARNING, text);
    }

    /** Returns the delimiter and the wildcards that address settings use. */
    default AddressSyntax addressSyntax() {
        return AddressSyntax.DEFAULT;
    }
}
