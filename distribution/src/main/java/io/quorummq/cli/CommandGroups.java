/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Help;

/** Lists the top-level commands of {@code --help} by task. */
final class CommandGroups {
    private static final List<Map.Entry<String, List<String>>> GROUPS = List.of(
            Map.entry("Run a node", List.of("run", "create", "check", "status", "demo")),
            Map.entry(
                    "Queues and topics",
                    List.of("queue", "send", "receive", "message", "topic", "subscription", "publish")),
            Map.entry("Troubleshooting", List.of("connections", "trace", "quarantine")),
            Map.entry("Users and configuration", List.of("credential", "tenant", "config", "definitions", "plugins")),
            Map.entry("Clusters and recovery", List.of("cluster", "shard", "backup", "restore", "standby", "import")));

    private CommandGroups() {}

    static String render(Help root) {
        var remaining = new LinkedHashMap<>(root.subcommands());
        var text = new StringBuilder();
        for (var group : GROUPS) {
            var commands = new LinkedHashMap<String, Help>();
            group.getValue().stream()
                    .filter(remaining::containsKey)
                    .forEach(name -> commands.put(name, remaining.remove(name)));
            text.append(section(root, group.getKey(), commands));
        }
        return text + section(root, "Other commands", remaining);
    }

    private static String section(Help root, String title, Map<String, Help> commands) {
        return commands.isEmpty() ? "" : "%n%s:%n".formatted(title) + root.commandList(commands);
    }
}
