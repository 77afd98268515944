/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static io.quorummq.upgrade.ReleaseFixtures.LOGIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cli.InProcessCommand;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.core.credential.Credential;
import io.quorummq.testing.LongGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the definitions that a release exported from its recorded node can be imported into a new cluster. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class StoredDefinitionsTest {
    private static final List<String> NAMES =
            List.of("tenantName", "subscriptionName", "queueName", "topicName", "secretId");

    @TempDir
    private Path directory;

    @Test
    void exportOfTheNewestReleaseIsImportedWhole() throws Exception {
        exportIsImportedWhole(ReleaseFixtures.newest());
    }

    /** The first release had no export. */
    @LongGroup.Upgrade
    @ParameterizedTest
    @EnumSource(from = "V0_2_0", to = "V0_4_0")
    void exportIsImportedWhole(ReleaseFixtures release) throws Exception {
        var saved = Files.createDirectory(directory.resolve("saved"));
        release.unpack("one-node", saved);
        var recorded = Files.readString(release.file("definitions.json"));
        // An export never has the key of a subscription.
        var file = Files.writeString(
                directory.resolve("old.json"),
                recorded.replace("\"signed\": true", "\"signed\": true, \"signatureKey\": \"keyOfTheSubscription\""));
        var exported = directory.resolve("new.json");

        try (var cluster = StoredCluster.empty(release, saved, directory.resolve("new"))) {
            cluster.awaitCurrentLevel();
            var home = cluster.homes().get(0);
            var result = InProcessCommand.run(
                    home,
                    "definitions",
                    "import",
                    file.toString(),
                    "--grant-admin",
                    "--allow-short-keys",
                    "--default-role=quorummq-full-access");
            assertThat(result.exitCode()).as(result.output()).isZero();
            var scope = recorded.contains("\"tenants\"") ? "--all-tenants" : "--tenant=default";
            cluster.command("definitions", "export", exported.toString(), scope, "--secrets");

            var differences = new SoftAssertions();
            assertIncludes(
                    differences,
                    "",
                    JsonCodec.parse(Files.readString(exported), Object.class),
                    JsonCodec.parse(recorded, Object.class));
            differences.assertAll();
            cluster.endpoints().require(new Credential("AKIDadded", "secondKeyOfTheAdded"), "GET /queues/traced");
            if (release.compareTo(ReleaseFixtures.V0_5_0) >= 0) {
                AccessTable.measure(cluster.endpoints(), LOGIN)
                        .assertEquals("The access", AccessTable.upgraded(AccessTable.WITH_SETTINGS));
            }
        }
    }

    /** Objects in lists are matched by name. Keys are tested by logging in, because they may be stored as verifiers. */
    private static void assertIncludes(SoftAssertions differences, String path, Object actual, Object expected) {
        if (expected instanceof Map<?, ?> members && actual instanceof Map<?, ?> actualMembers) {
            members.forEach((name, value) -> {
                if (!name.equals("secretKey") && !name.equals("olderKey")) {
                    assertIncludes(differences, path + "/" + name, actualMembers.get(name), value);
                }
            });
        } else if (expected instanceof List<?> items && actual instanceof List<?> actualItems) {
            for (var item : items) {
                var match = actualItems.stream().filter(each -> nameOf(each).equals(nameOf(item)));
                assertIncludes(
                        differences,
                        path + "/" + nameOf(item),
                        match.findFirst().orElse(null),
                        item);
            }
        } else {
            differences.assertThat(actual).as(path).isEqualTo(expected);
        }
    }

    private static Object nameOf(Object item) {
        return item instanceof Map<?, ?> members
                ? members.get(
                        NAMES.stream().filter(members::containsKey).findFirst().orElseThrow())
                : item;
    }
}
