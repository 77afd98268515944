/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorummq.Main;
import io.quorummq.admin.AdminSettings;
import io.quorummq.core.artemis.LoginPlugin;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.login.LoginSettings;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.node.backup.BackupSettings;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.rest.transport.RestSettings;
import io.quorummq.testtools.TestToolsMain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the commands, API calls and configuration keys documented by the newest release still work. */
@Tag("slow")
final class DocumentedInterfaceCompatibilityTest {
    /** The recorded requests that the upgrade steps of 0.6.0 change, with the form that has the recorded outcome. */
    private static final Map<String, String> UPGRADE_STEPS = Map.of(
            "quorummq credential add AKIDother --secret-key=otherKey --json",
            "quorummq credential add AKIDother --secret-key=keyOf16Characters --role=quorummq-full-access --json",
            "quorummq credential add AKIDother",
            "quorummq credential add AKIDother --role=quorummq-full-access",
            "quorummq credential add generated-key",
            "quorummq credential add generated-key --role=quorummq-full-access");

    /** These keys only selected the behavior of clusters from before 0.5.0. */
    private static final Set<String> REMOVED_KEYS = Set.of("check-remote-sends", "split-spreads-tenants");

    /** The defaults that the changelog of 0.6.0 changes. */
    private static final Map<String, String> NEW_DEFAULTS = Map.of("log-segment-megabytes", "4");

    /** The commands that have moved to {@code quorummq-test}, which has their options. */
    private static final Pattern TEST_TOOL =
            Pattern.compile("quorummq (torture|bench (backlog|failover|queues|scale|split|standby))\\b.*");

    private static final long HEAP_BYTES = 1L << 30;
    private static final Pattern PROPERTY = Pattern.compile("\\$\\{quorummq[^}]+}");
    private static final Set<String> CLUSTER_STATUS =
            Set.of("quorummq cluster status --json", "quorummq status --json", "REST GET /cluster");

    @Test
    void allOptionsAndPublicMethodsStillExist() throws Exception {
        var missing = lines("interface.txt");
        missing.removeAll(PublicInterface.lines());
        missing.removeAll(
                PublicInterface.options("quorummq", TestToolsMain.commandLine()).toList());
        // The scenarios accepted this option of bench, and ignored it.
        missing.removeIf(line -> TEST_TOOL.matcher(line).matches() && line.endsWith("--home="));

        assertThat(missing).isEmpty();
    }

    @Test
    void allDocumentedCommandLinesStillParse() throws IOException {
        assertThat(lines("command-lines.txt")).allSatisfy(line -> {
            var words = line.replaceFirst("quorummq ", "").split(" ");
            var parser = TEST_TOOL.matcher(line).matches() ? TestToolsMain.commandLine() : Main.commandLineFor(words);
            assertThatCode(() -> parser.parseArgs(words)).doesNotThrowAnyException();
        });
    }

    /** It may have to wait for another test that uses the same ports. */
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void commandsAndRequestsHaveSameOutcomes(@TempDir Path directory) throws Exception {
        // Sessions are recorded on one shard without an applied configuration, unlike the data of later releases.
        try (var node = StoredCluster.withSystemClock(ReleaseFixtures.V0_2_0, "one-node", directory)) {
            node.awaitCurrentLevel();
            var session = node.session();
            var differences = new ArrayList<String>();
            for (var line : lines("session.txt")) {
                var request = Session.request(line);
                if (TEST_TOOL.matcher(request).matches()) {
                    continue;
                }
                var former = new ArrayList<>(words(line.substring(request.length() + " => ".length())));
                // No cluster spreads tenants by itself any longer.
                former.remove("automaticSpread");
                // The upgrade steps name the metrics that replace it.
                former.remove("quorummq_queue_moved{queue,state}");
                if (CLUSTER_STATUS.contains(request)) {
                    // A node reads its version from the manifest of its JAR file, which a node in this process lacks.
                    former.remove("version");
                }
                var outcome = words(session.perform(UPGRADE_STEPS.getOrDefault(request, request)));
                var missing =
                        former.stream().filter(name -> !outcome.contains(name)).toList();
                if (!outcome.get(0).equals(former.get(0)) || !missing.isEmpty()) {
                    differences.add(request + " ends with " + outcome.get(0) + " and lacks " + missing);
                }
            }
            assertThat(differences).isEmpty();
        }
    }

    @Test
    void allConfigurationKeysAreReadAndKeepTheirDefaults() throws IOException {
        var differences = new SoftAssertions();
        for (var line : lines("keys.txt")) {
            var words = words(line);
            var plugin = words.get(0);
            var key = words.get(1);
            if (REMOVED_KEYS.contains(key)) {
                continue;
            }
            var unset = settings(plugin, Map.of());
            if (!words.get(2).equals("-")) {
                differences
                        .assertThat(settings(plugin, Map.of(key, NEW_DEFAULTS.getOrDefault(key, words.get(2)))))
                        .as(line)
                        .isEqualTo(unset);
            }
            differences
                    .assertThat(settings(plugin, Map.of(key, words.get(3))))
                    .as(line)
                    .isNotEqualTo(unset);
        }
        differences.assertAll();
    }

    @Test
    void allBrokerXmlPropertiesKeepTheirDefaults() throws IOException {
        var today = properties(Path.of("../etc/broker.xml"));

        assertThat(lines("properties.txt")).isNotEmpty().isSubsetOf(today);
    }

    /** Returns the names of placeholders such as {@code ${quorummq.cmq.port:8080}}. */
    private static Set<String> properties(Path brokerXml) throws IOException {
        return PROPERTY.matcher(Files.readString(brokerXml))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toSet());
    }

    private static Object settings(String plugin, Map<String, String> properties) {
        return switch (plugin) {
            case "QueuePlugin" -> EngineSettings.of(properties);
            case "ReplicationPlugin" -> ReplicationSettings.of(properties, HEAP_BYTES);
            case "AdminPlugin" -> AdminSettings.of(withHttps(properties));
            case "LoginPlugin" -> LoginSettings.of(LoginPlugin.class, properties);
            case "BackupPlugin" -> BackupSettings.of(properties);
            default -> RestSettings.of(withProxy(withHttps(properties)), new MemoryBudget(2 * HEAP_BYTES));
        };
    }

    /** Adds the HTTPS keys, which take effect only if all of them are set. */
    private static Map<String, String> withHttps(Map<String, String> properties) {
        var all = new HashMap<>(Map.of("https-port", "1443", "key-store", "a.p12", "key-store-password", "a"));
        all.putAll(Map.of("trust-store", "b.p12", "trust-store-password", "b"));
        all.putAll(properties);
        return all;
    }

    /** Adds a push proxy, without which the networks that bypass it have no effect. */
    private static Map<String, String> withProxy(Map<String, String> properties) {
        var all = new HashMap<>(properties);
        all.putIfAbsent("push-proxy", "http://other.example:3128");
        return all;
    }

    private static List<String> words(String line) {
        return List.of(line.split(" +", -1));
    }

    private static List<String> lines(String file) throws IOException {
        var lines = Files.readAllLines(ReleaseFixtures.newest().file(file));
        lines.removeIf(line -> line.startsWith("#"));
        return lines;
    }
}
