/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.util.List;

/** The plugins of each node of a cluster. */
public record PluginListing(List<NodePlugins> nodes) {
    /** Makes a defensive copy of the list. */
    public PluginListing {
        nodes = List.copyOf(nodes);
    }

    /**
     * The plugins of one node, in the configured order.
     *
     * @param error why the node did not report its plugins, or an empty string
     */
    public record NodePlugins(String node, List<PluginEntry> plugins, String error) {
        /** Makes a defensive copy of the list. */
        public NodePlugins {
            plugins = List.copyOf(plugins);
        }

        /** Returns whether both nodes have reported their plugins, and would treat a message differently. */
        public boolean differsFrom(NodePlugins other) {
            return error.isEmpty() && other.error.isEmpty() && !identities().equals(other.identities());
        }

        private List<List<String>> identities() {
            return plugins.stream()
                    .map(plugin -> List.of(plugin.className(), plugin.checksum(), plugin.settingsChecksum()))
                    .toList();
        }
    }

    /**
     * One plugin on one node. The counts begin with the start of the node, and stay 0 for an Artemis plugin.
     *
     * @param type {@code policy}, {@code listener}, {@code policy+listener} or {@code artemis}
     * @param settingsChecksum empty unless the plugin is a policy
     */
    public record PluginEntry(
            String name,
            String className,
            String type,
            String version,
            String checksum,
            String settingsChecksum,
            long calls,
            long rejections,
            long errors,
            long droppedEvents,
            double seconds,
            List<RuleCalls> rules) {
        public static final String ARTEMIS = "artemis";
    }

    /** How often the rule with a key has been applied. */
    public record RuleCalls(String key, long calls) {}

    /** Returns whether any two nodes differ. */
    public boolean hasDifferences() {
        return nodes.stream().anyMatch(node -> nodes.stream().anyMatch(node::differsFrom));
    }
}
