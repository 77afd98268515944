/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Defines how QuorumMQ treats Artemis configuration elements that it does not support. All other elements have the same
 * meaning as in Artemis.
 *
 * @param elements the element paths below {@code <core>}, with a slash between parent and child
 * @param isRefused whether a file that contains one of the elements is rejected; otherwise the element is ignored
 *     with a warning
 * @param harmless matches the values that agree with QuorumMQ's behavior and so are not reported
 * @param advice explains what QuorumMQ does instead; {@code %s} stands for the part of the file that has the setting
 */
public record UnsupportedSetting(List<String> elements, boolean isRefused, Pattern harmless, String advice) {
    private static final String NEVER = "(?!)";
    private static final String DATA = "(\\./)?data/.*";

    /** All unsupported settings. The documentation contains the same table. */
    public static final List<UnsupportedSetting> ALL = List.of(
            rejected(
                    NEVER,
                    "each node stores all messages in data/ in its instance directory; remove the %s",
                    "store/database-store"),
            rejected(
                    NEVER,
                    "journal retention is not supported; remove the %s and see 'quorummq backup'",
                    "journal-retention-directory"),
            rejected("true", "every client must authenticate; remove the %s", "security-enabled"),
            ignored(NEVER, "replication and failover are built in; see 'quorummq create --nodes'", "ha-policy"),
            ignored(
                    NEVER,
                    "every node accepts clients and relays them to the leader of their shard",
                    "cluster-connections",
                    "broadcast-groups"),
            ignored(
                    NEVER,
                    "one leader serves each queue, so a message group always stays with its consumer",
                    "grouping-handler"),
            ignored(
                    NEVER,
                    "a node that cannot reach a majority of the cluster stops serving automatically",
                    "network-check-list",
                    "network-check-URL-list",
                    "network-check-period",
                    "network-check-timeout",
                    "network-check-NIC",
                    "network-check-ping-command",
                    "network-check-ping6-command"),
            ignored(
                    "false",
                    "a watchdog is built in, which gives up the shard of a broker that hangs",
                    "critical-analyzer",
                    "critical-analyzer-timeout",
                    "critical-analyzer-check-period",
                    "critical-analyzer-policy"),
            ignored("NIO", "the journal is stored in replicated files", "journal-type"),
            ignored(
                    "true",
                    "acknowledged data is always synced to disk on a majority of nodes",
                    "persistence-enabled",
                    "journal-datasync",
                    "journal-sync-transactional",
                    "journal-sync-non-transactional",
                    "large-message-sync",
                    "persist-id-cache"),
            ignored(
                    NEVER,
                    "writes are batched by the replicated log, not by a journal buffer or timer",
                    "journal-buffer-timeout",
                    "journal-buffer-size",
                    "journal-device-block-size",
                    "journal-max-io",
                    "page-sync-timeout"),
            ignored("false", "see the metrics of the replicated log", "log-journal-write-rate"),
            ignored(
                    DATA,
                    "messages are stored in data/ in the instance directory; put that directory on the"
                            + " intended disk",
                    "paging-directory",
                    "bindings-directory",
                    "journal-directory",
                    "large-messages-directory"),
            ignored("true", "missing directories are always created", "create-bindings-dir", "create-journal-dir"),
            ignored(
                    NEVER,
                    "a node locks its instance directory, and a second node on the same directory" + " fails to start",
                    "journal-lock-acquisition-timeout",
                    "journal-lock-monitor-timeout",
                    "journal-lock-monitor-max-retries",
                    "node-manager-lock-directory"),
            ignored(
                    "-1|0",
                    "'quorummq config apply' changes the configuration of a running cluster",
                    "configuration-file-refresh-period"),
            ignored(
                    "false",
                    "a planned stop always drains its connections; QueuePlugin's drain-timeout-millis limits the wait",
                    "graceful-shutdown-enabled"),
            ignored(
                    "-1",
                    "a planned stop always drains its connections; QueuePlugin's drain-timeout-millis limits the wait",
                    "graceful-shutdown-timeout"),
            ignored("true", "each acceptor serves the protocols that it lists", "resolve-protocols"),
            ignored(
                    "0",
                    "authentication and authorization results are not cached, so credential changes"
                            + " take effect immediately",
                    "authentication-cache-size",
                    "authorization-cache-size",
                    "security-invalidation-interval"));

    /** Returns the advice for {@code broker.xml}. */
    public String adviceForXml() {
        return advice.formatted("element");
    }

    private static UnsupportedSetting rejected(String harmless, String advice, String... elements) {
        return new UnsupportedSetting(Arrays.asList(elements), true, Pattern.compile(harmless), advice);
    }

    private static UnsupportedSetting ignored(String harmless, String advice, String... elements) {
        return new UnsupportedSetting(Arrays.asList(elements), false, Pattern.compile(harmless), advice);
    }
}
