/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static io.quorummq.upgrade.ReleaseFixtures.LOGIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.credential.Credential;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the users of release 0.5.0 in clusters without security settings, where custom roles meant full access. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class StoredUsersTest {
    private static final ReleaseFixtures RELEASE = ReleaseFixtures.V0_5_0;

    @TempDir
    private Path directory;

    @Test
    void upgradeKeepsTheAccessOfEveryUserAndAddsNone() throws Exception {
        try (var cluster = StoredCluster.withStoredClock(RELEASE, "no-settings", directory)) {
            cluster.awaitCurrentLevel();
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(cluster.homes().get(0).credentials())
                            .content()
                            .contains("AKIDreader keyOfTheCustomReader", "\nshort-key ENC(4096:")
                            .doesNotContain(
                                    "keyOfTheAdministrator", "olderKeyOfTheRotatedUser", "passwordOfTheImported"));
            // The migration runs once, so its result has to be stored.
            cluster.restartAfter(Duration.ZERO);

            AccessTable.measure(cluster.endpoints(), LOGIN)
                    .assertEquals("The access", AccessTable.upgraded(AccessTable.WITHOUT_SETTINGS));
            cluster.endpoints().require(new Credential("imported", "passwordOfTheImported"), "GET /queues/four-days");
        }
    }

    /** The backup lacks the security settings, which were only in broker.xml. */
    @Test
    void restoreWithoutTheSettingsGivesCustomRolesNoAccess() throws Exception {
        var saved = Files.createDirectory(directory.resolve("saved"));
        RELEASE.unpack("two-sites", saved);

        try (var cluster =
                StoredCluster.restored(RELEASE, saved.resolve("manual-backup"), saved, directory.resolve("restored"))) {
            cluster.awaitCurrentLevel();

            AccessTable.measure(cluster.endpoints(), LOGIN)
                    .assertEquals(
                            "The access",
                            AccessTable.upgraded(AccessTable.WITH_SETTINGS)
                                    .replaceAll("(?m)^((writer|AKIDreader|AKIDteam-writer) +login) .*", "$1")
                                    .replaceAll("(?m)^(mixed +login) .*", "$1 send core"));
        }
    }
}
