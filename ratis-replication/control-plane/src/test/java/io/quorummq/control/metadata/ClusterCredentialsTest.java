/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.HashedKey;
import io.quorummq.core.credential.KeyVerifier;
import io.quorummq.core.credential.StoredKeys;
import io.quorummq.core.file.DurableFile;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.leadership.WarmupLeadership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a leader imports the users of an Artemis instance into the replicated files. */
final class ClusterCredentialsTest {
    private static final BrokerConfigFingerprint BEHAVIOUR = new BrokerConfigFingerprint("0123", 10L << 20);
    private static final Credential ADMIN = new Credential("admin", "admin").withRoles(List.of("amq"));
    private static final Credential ORDERS = new Credential("orders", "secret").withRoles(List.of());

    @TempDir
    private Path directory;

    private WarmupLeadership leadership;
    private LeaderFiles files;
    private ClusterCredentials credentials;
    private boolean hasSettings;

    @BeforeEach
    void open() throws IOException {
        leadership = new WarmupLeadership(directory.resolve("files"), InstantSource.system(), System::nanoTime);
        files = new LeaderFiles(leadership.leadership(), leadership.store());
        seed("AKIDfirst keyOfTheFirstUser roles=quorummq-admin\norders the-older-password roles=shop\n");
    }

    private void seed(String text) throws IOException {
        var home = Files.writeString(directory.resolve("credential"), text);
        credentials =
                new ClusterCredentials(new ClusterFiles(leadership::store), new DurableFile(home), () -> hasSettings);
    }

    @AfterEach
    void close() throws IOException {
        leadership.close();
    }

    private LeaderInitializer becomeLeader(Credential... users) throws IOException {
        var clusterFiles = new ClusterFiles(leadership::store);
        var initializer = new LeaderInitializer(
                "n1",
                () -> BEHAVIOUR,
                clusterFiles,
                credentials,
                new ArtemisUsers(List.of(users), List.of("etc/staff.properties", "etc/robots.properties")),
                ReplicatedFeatureLevel.OWN);
        initializer.prepare(files);
        files.sync();
        return initializer;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void clusterRemembersWhetherItWasUpgraded(boolean isUpgraded) throws IOException {
        if (isUpgraded) {
            files.replace(ClusterFiles.CONFIGURATION, UTF_8.encode(new LastLeaderRecord("n0", BEHAVIOUR, 5, 0).text()))
                    .join();
        }

        becomeLeader().raiseLevel(files, ReplicatedFeatureLevel.OWN).join();
        becomeLeader();

        var level = new ReplicatedFeatureLevel(new ClusterFiles(leadership::store), ReplicatedFeatureLevel.OWN);
        assertThat(level.current()).isEqualTo(ReplicatedFeatureLevel.OWN);
        var record = new ClusterFiles(leadership::store)
                .text(ClusterFiles.CONFIGURATION)
                .orElseThrow();
        assertThat(LastLeaderRecord.of(record).foundingLevel()).isEqualTo(isUpgraded ? 0 : ReplicatedFeatureLevel.OWN);
    }

    @Test
    void newClusterRejectsAUserWithoutAGrant() throws IOException {
        seed("AKIDfirst key roles=quorummq-admin\napp key\n");

        assertThatThrownBy(this::becomeLeader).hasMessageContaining("line 2: user app needs a grant: add roles=ROLE");
        assertThat(LeaderInitializer.isNewCluster(files)).isTrue();
    }

    @Test
    void newClusterEnforcesRolesWithoutSettings() throws IOException {
        becomeLeader(ADMIN);

        assertThat(credentials.list())
                .filteredOn(Credential::isUnlimited)
                .extracting(Credential::secretId)
                .containsExactly("AKIDfirst");
    }

    @Test
    void rollingUpgradeKeepsAccessAndStoresOnlyWhatEarlierNodesReadAlike() throws IOException {
        var text = "old key\nshop key roles=shop\n";
        files.replace(ClusterFiles.CONFIGURATION, UTF_8.encode(new LastLeaderRecord("n0", BEHAVIOUR, 6, 6).text()))
                .join();
        files.replace(ClusterFiles.CREDENTIALS, UTF_8.encode(text)).join();
        becomeLeader();

        assertThat(credentials.list()).allMatch(Credential::hasFullAccess).noneMatch(Credential::isAdministrator);
        assertThat(credentials.with(new Credential("new", "key").withFullAccess()))
                .isEqualTo(text + "new key\n");
        assertThat(credentials.changed("shop", shop -> shop.withNear("a")))
                .isEqualTo("old key\nshop key roles=shop near=a\n");

        hasSettings = true;
        assertThat(credentials.find("shop").orElseThrow().roles()).containsExactly("shop");
    }

    @Test
    void importsUsersWithoutReplacingExistingCredentials() throws IOException {
        becomeLeader(ADMIN, ORDERS);

        assertThat(credentials.list())
                .containsExactly(
                        new Credential("AKIDfirst", "keyOfTheFirstUser").withRoles(List.of(Credential.ADMINISTRATOR)),
                        new Credential("orders", verifierOf("orders", "the-older-password")).withRoles(List.of("shop")),
                        new Credential("admin", verifierOf("admin", "admin")).withRoles(ADMIN.roles()));
        assertThat(new ClusterFiles(leadership::store).text(ClusterFiles.CREDENTIALS))
                .contains(credentials.text());
    }

    private String verifierOf(String user, String key) {
        var salt = StoredKeys.saltOf(credentials.find(user).orElseThrow().keys());
        return KeyVerifier.derive(key, salt.orElseThrow()).text();
    }

    @Test
    void newClusterRejectsAShortKey() throws IOException {
        seed("AKIDfirst fifteen-letters roles=quorummq-admin\n");

        assertThatThrownBy(this::becomeLeader).hasMessageContaining("secretKey of AKIDfirst is too short");
    }

    @Test
    void doesNotReimportRemovedUser() throws IOException {
        becomeLeader(ADMIN);
        files.replace(ClusterFiles.CREDENTIALS, UTF_8.encode(credentials.without("admin")))
                .join();

        becomeLeader(ADMIN);

        assertThat(credentials.find("admin")).isEmpty();
    }

    @Test
    void remembersImportedFilesAfterTheirUsersAreRemoved() throws IOException {
        assertThat(UserImportComment.isRecorded("etc/staff.properties", credentials.text()))
                .isFalse();
        becomeLeader(ADMIN);
        files.replace(ClusterFiles.CREDENTIALS, UTF_8.encode(credentials.without("admin")))
                .join();

        var seed = Files.writeString(directory.resolve("credential-of-n2"), "AKIDfirst key\n");
        var otherNode = new ClusterCredentials(new ClusterFiles(leadership::store), new DurableFile(seed));

        assertThat(UserImportComment.isRecorded("etc/staff.properties", otherNode.text()))
                .isTrue();
        assertThat(UserImportComment.isRecorded("etc/robots.properties", otherNode.text()))
                .isTrue();
        assertThat(UserImportComment.isRecorded("etc/artemis-users.properties", otherNode.text()))
                .isFalse();
    }

    @Test
    void importByAnEarlierVersionCountsForTheDefaultFile() throws IOException {
        var text = "AKIDfirst key\n# taken over from artemis-users.properties\n";
        files.replace(ClusterFiles.CREDENTIALS, UTF_8.encode(text)).join();

        assertThat(UserImportComment.isRecorded("etc/artemis-users.properties", credentials.text()))
                .isTrue();
        assertThat(UserImportComment.isRecorded("etc/staff.properties", credentials.text()))
                .isFalse();
    }

    @Test
    void importsUsersIntoTheDataOfTheFirstRelease() throws IOException {
        hasSettings = true;
        files.replace(ClusterFiles.CONFIGURATION, UTF_8.encode(new LastLeaderRecord("n0", BEHAVIOUR, 1, 0).text()))
                .join();

        becomeLeader(ADMIN);

        assertThat(credentials.find("admin")).contains(ADMIN);
    }

    @Test
    void detectsImportedHashesBeforeClientsConnect() throws IOException {
        assertThat(credentials.haveHashes()).isFalse();

        becomeLeader(new Credential("admin", HashedKey.hashPassword("admin", new SecureRandom())));

        assertThat(credentials.haveHashes()).isTrue();
    }
}
