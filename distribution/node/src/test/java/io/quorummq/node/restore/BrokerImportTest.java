/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.LocalClusterInstances;
import io.quorummq.config.PortSettings;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.survey.BrokerInventory;
import io.quorummq.core.artemis.survey.SourceQueue;
import io.quorummq.replication.identity.IdentityFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.io.nio.NIOSequentialFileFactory;
import org.apache.activemq.artemis.core.journal.impl.AbstractJournalUpdateTask;
import org.apache.activemq.artemis.core.journal.impl.JournalFile;
import org.apache.activemq.artemis.core.journal.impl.JournalFileImpl;
import org.apache.activemq.artemis.core.journal.impl.JournalImpl;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the data of an Artemis broker is counted and copied, or rejected with a reason, and that it is never
 * modified.
 */
final class BrokerImportTest {
    private static final InstantSource IN_2026 = InstantSource.fixed(Instant.parse("2026-12-24T00:00:00Z"));

    @TempDir
    Path directory;

    private Path old;

    @BeforeEach
    void unpack() throws Exception {
        old = OldBrokerFiles.unpack(Files.createDirectory(directory.resolve("old")));
    }

    private List<InstanceDirectory> create(int nodes) {
        return new ClusterInitializer(
                        new InstallationDirectory(
                                Path.of("..", "..").toAbsolutePath().normalize()),
                        new InitialCredentialProvider(Map.of(), new SecureRandom()),
                        InstantSource.system())
                .create(directory.resolve("new"), ClusterPlan.onThisMachine(nodes, PortSettings.withOffset(0), false));
    }

    private BrokerInventory survey() throws IOException {
        try (var found = BrokerImport.of(old)) {
            return found.survey(IN_2026);
        }
    }

    @Test
    void countsMessagesInAllStorageLocations() throws Exception {
        var survey = survey();

        assertThat(survey.queues().stream()
                        .filter(queue -> queue.messages() > 0)
                        .collect(Collectors.toMap(SourceQueue::name, SourceQueue::messages)))
                .isEqualTo(Map.of(
                        "orders", 205L,
                        "paged", 3000L,
                        "later", 50L,
                        "paged.later", 400L,
                        "amqp", 11L,
                        "app.subscriber", 20L,
                        "$.artemis.internal.sf.old-cluster.f00d", 3L));
        assertThat(survey.paged()).isEqualTo(3310);
        assertThat(survey.large()).isEqualTo(6);
        assertThat(survey.scheduled()).isEqualTo(450);
        assertThat(survey.prepared()).isEqualTo(1);
        assertThat(survey.duplicateIds()).isEqualTo(300);
        assertThat(survey.settings()).isEqualTo(Map.of("address settings", 1));
        assertThat(survey.queues().stream().filter(SourceQueue::isForCmq).map(SourceQueue::name))
                .containsExactly("DLQ", "amqp", "later", "orders", "paged", "paged.later");
    }

    @Test
    void importsIdenticalDataToAllNodesWithoutModifyingSource() throws Exception {
        var before = snapshot(old);
        var homes = create(3);

        try (var found = BrokerImport.of(old)) {
            found.checkPreconditions(homes);
            found.survey(IN_2026);
            found.importInto(homes.subList(0, 2), home -> {});
        }
        try (var again = BrokerImport.of(old.resolve("data"))) {
            // This simulates a retry after a failure, and an import on another machine.
            again.importInto(homes.subList(1, 3), home -> {});
        }

        assertThat(snapshot(old)).isEqualTo(before);
        assertThat(homes.stream().map(BrokerImportTest::restoredMarker).distinct())
                .hasSize(1);
        assertThat(homes)
                .allSatisfy(home -> assertThat(home.brokerXml()).content().contains("<journal-file-size>1048576<"));
    }

    private static String restoredMarker(InstanceDirectory home) {
        try {
            return Files.readString(home.data().resolve("restored.properties"));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the size and modification time of every file below the directory. */
    private static Map<String, String> snapshot(Path directory) throws IOException {
        var image = new TreeMap<String, String>();
        try (var files = Files.walk(directory)) {
            for (var file : files.toList()) {
                image.put(file.toString(), Files.size(file) + " " + Files.getLastModifiedTime(file));
            }
        }
        return image;
    }

    @Test
    void rejectsNodeThatWasAlreadyStarted() throws Exception {
        var home = create(1).get(0);
        Files.delete(new IdentityFiles(home.data()).data().resolve("bootstrap.properties"));

        try (var found = BrokerImport.of(old)) {
            assertThatThrownBy(() -> found.checkPreconditions(List.of(home)))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("never been started");
        }
    }

    @Test
    void rejectsInvalidConfigurationBeforeCopying() throws Exception {
        var home = create(1).get(0);
        Files.writeString(home.brokerXml(), "<configuration/>");

        try (var found = BrokerImport.of(old)) {
            assertThatThrownBy(() -> found.checkPreconditions(List.of(home)))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining(home.brokerXml().toString());
        }
    }

    @Test
    void rejectsInsufficientDiskSpaceBeforeCopying() throws Exception {
        var homes = create(3);
        try (var huge =
                new RandomAccessFile(old.resolve("data/large-messages/77.msg").toFile(), "rw")) {
            huge.setLength(Files.getFileStore(old).getUsableSpace() / 2); // The file is sparse and uses no disk space.
        }

        try (var found = BrokerImport.of(old)) {
            assertThatThrownBy(() -> found.checkPreconditions(homes))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("MB free")
                    .hasMessageContaining("are needed");
        }
    }

    @Test
    void abortsImportWhenSourceFileChanges() throws Exception {
        var home = create(1).get(0);

        try (var found = BrokerImport.of(old)) {
            assertThatThrownBy(() -> found.importInto(
                            List.of(home), begun -> write(old.resolve("data/journal/activemq-data-1.amq"), 5000, 1)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("journal/activemq-data-1.amq changed");
        }

        assertThat(new IdentityFiles(home.data()).holdsShards()).isFalse();
        assertThat(LocalClusterInstances.at(home).homes()).containsExactly(home);
    }

    private static void write(Path file, long at, int value) {
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.allocate(4).putInt(0, value), at);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** The compacted files must be used instead of the old ones, which may already have been overwritten. */
    @Test
    void completesCompactionInterruptedByCrash() throws Exception {
        var journal = old.resolve("data/journal");
        Files.copy(journal.resolve("activemq-data-1.amq"), journal.resolve("activemq-data-3.amq.cmp"));
        var files = new NIOSequentialFileFactory(journal.toFile(), 1);
        AbstractJournalUpdateTask.writeControlFile(
                files,
                List.of(file(files, "activemq-data-1.amq")),
                List.of(file(files, "activemq-data-3.amq.cmp")),
                null);
        zero(journal.resolve("activemq-data-1.amq"), 1000, 500_000);

        assertThat(survey().queues())
                .anySatisfy(queue -> assertThat(queue.messages()).isEqualTo(3000));
    }

    private static JournalFile file(NIOSequentialFileFactory files, String name) {
        return new JournalFileImpl(files.createSequentialFile(name), 1, JournalImpl.FORMAT_VERSION);
    }

    @Test
    void readsDirectoryLocationsFromConfiguration() throws Exception {
        Files.move(old.resolve("data/paging"), directory.resolve("pages elsewhere"));
        Files.move(old.resolve("data/journal"), old.resolve("journal"));
        configure(old, "data/paging", directory.resolve("pages elsewhere").toString());
        configure(old, "data/journal", "${artemis.instance}/journal");

        assertThat(survey().paged()).isEqualTo(3310);
    }

    @Test
    void readsDirectoryLocationsFromIncludedFile() throws Exception {
        Files.move(old.resolve("data/paging"), old.resolve("pages"));
        Files.writeString(
                old.resolve("etc/place.xml"), "<paging-directory xmlns=\"urn:activemq:core\">pages</paging-directory>");
        configure(
                old,
                "<paging-directory>data/paging</paging-directory>",
                "<xi:include xmlns:xi=\"http://www.w3.org/2001/XInclude\" href=\"place.xml\"/>");

        assertThat(survey().paged()).isEqualTo(3310);
    }

    /** Artemis leaves such a page unchanged and continues with the next one. */
    @Test
    void messageTruncatedByCrashIsNotCorruption() throws Exception {
        Files.write(page(old, "000000002.page"), new byte[] {'{', 0, 0, 9, 9, 1, 2, 3}, StandardOpenOption.APPEND);

        assertThat(survey().paged()).isEqualTo(3310);
    }

    private interface SourceDefect {
        void apply(Path old) throws IOException;
    }

    private static Arguments mishap(String name, String refusal, SourceDefect mishap) {
        return Arguments.of(name, refusal, mishap);
    }

    static Stream<Arguments> mishaps() {
        return Stream.of(
                mishap("no directory", "is not a directory; allowed: ", old -> delete(old)),
                mishap("an empty one", "does not contain an Artemis broker; allowed: ", old -> {
                    delete(old);
                    Files.createDirectory(old);
                }),
                mishap("ActiveMQ Classic", "belongs to ActiveMQ Classic", old -> {
                    delete(old);
                    Files.createDirectories(old.resolve("kahadb"));
                }),
                mishap(
                        "an instance of ours",
                        "is a QuorumMQ instance directory",
                        old -> Files.createFile(old.resolve("etc/cluster.properties"))),
                mishap("no journal", "there is no message journal in ", old -> {
                    Files.delete(old.resolve("data/journal/activemq-data-1.amq"));
                    Files.delete(old.resolve("data/journal/activemq-data-2.amq"));
                }),
                mishap("a journal file cut off", "Restore the truncated file", old -> {
                    try (var file = FileChannel.open(
                            old.resolve("data/journal/activemq-data-1.amq"), StandardOpenOption.WRITE)) {
                        file.truncate(700_000);
                    }
                }),
                mishap(
                        "bytes of a journal file changed",
                        "activemq-data-1.amq is damaged",
                        old -> zero(old.resolve("data/journal/activemq-data-1.amq"), 100_000, 200)),
                mishap(
                        "another file in place of a journal file",
                        "its format version is",
                        old -> zero(old.resolve("data/journal/activemq-data-1.amq"), 0, 4)),
                mishap("a page missing", "Restore the missing pages", old -> Files.delete(page(old, "000000003.page"))),
                mishap("all pages missing", "Restore the missing pages", old -> delete(old.resolve("data/paging"))),
                mishap("a damaged page", "000000002.page is damaged", old -> zero(page(old, "000000002.page"), 0, 900)),
                mishap(
                        "a body missing",
                        "647.msg, the body of a large message, is missing",
                        old -> Files.delete(old.resolve("data/large-messages/647.msg"))),
                mishap("a link that leads nowhere", "is neither a regular file", old -> {
                    var page = page(old, "000000003.page");
                    Files.delete(page);
                    Files.createSymbolicLink(page, Path.of("/nowhere"));
                }),
                mishap(
                        "a journal elsewhere",
                        "which does not exist. Specify the data directory",
                        old -> configure(old, "data/journal", "/nowhere/journal")),
                mishap(
                        "a database",
                        "messages in a database",
                        old -> configure(old, "<name>old</name>", "<store><database-store/></store>")),
                mishap(
                        "a configuration that is no XML",
                        "alternatively, specify the data directory",
                        old -> configure(old, "</core>", "")),
                mishap("a newer broker", "newer than the last supported version 2.57", old -> {
                    Files.createDirectory(old.resolve("lib"));
                    Files.createFile(old.resolve("lib/artemis-server-2.99.0.jar"));
                    Files.writeString(old.resolve("etc/artemis.profile"), "ARTEMIS_HOME='" + old + "'\n");
                }));
    }

    private static Path page(Path old, String name) throws IOException {
        try (var files = Files.walk(old.resolve("data/paging"))) {
            return files.filter(file -> file.endsWith(name))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void zero(Path file, long from, int bytes) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.allocate(bytes), from);
        }
    }

    private static void configure(Path old, String from, String to) throws IOException {
        var file = old.resolve("etc/broker.xml");
        Files.writeString(file, Files.readString(file).replace(from, to));
    }

    private static void delete(Path tree) throws IOException {
        try (var files = Files.walk(tree)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mishaps")
    void rejectsUnimportableSourceWithOneLineReason(String name, String refusal, SourceDefect mishap) throws Exception {
        mishap.apply(old);

        assertThatThrownBy(() -> {
                    try (var found = BrokerImport.of(old)) {
                        found.checkPreconditions(List.of());
                        found.survey(IN_2026);
                    }
                })
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(refusal)
                .hasMessageNotContaining("\n");
    }

    @Test
    void rejectsRunningBroker() throws Exception {
        try (var lock = FileChannel.open(old.resolve("data/journal/serverlock.1"), StandardOpenOption.WRITE)) {
            assertThat(lock.tryLock()).isNotNull();

            assertThatThrownBy(() -> BrokerImport.of(old)).hasMessageContaining("still running");
        }
    }

    /** A killed broker's recorded count of paged messages dates from its last scan and may be stale. */
    @Test
    void acceptsKilledBrokerWithStalePageCounts() throws Exception {
        write(old.resolve("data/journal/server.lock"), 0, 'L' << 24);
        Files.delete(page(old, "000000003.page"));

        assertThat(survey().paged()).isLessThan(3310);
    }
}
