/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.split.JournalPruner;
import io.quorummq.core.artemis.split.SplitSide;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.replication.leadership.HeldLog;
import io.quorummq.replication.leadership.LeaderFile;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.leadership.LogWriterLimits;
import io.quorummq.replication.store.FileOperation;
import jakarta.jms.Session;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.journal.impl.JournalImpl;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the deletion of the other side's data after a split, on the files that a real engine has left. */
final class SplitFilesTest {
    private static final TenantName ACME = new TenantName("acme");
    private static final int JOURNAL_FILE_BYTES = 1 << 20;

    /** The operations with which the engine wrote its files. */
    private static final List<FileOperation> HISTORY = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    @BeforeAll
    static void runEngine(@TempDir Path home) throws Exception {
        try (var log = new HeldLog(home.resolve("files"), LogWriterLimits.DEFAULT)) {
            log.onCommit(entry -> HISTORY.addAll(entry.operations()));
            var files = log.files();
            var fixture = new EngineFixture(home)
                    .with("<journal-file-size>1M</journal-file-size><global-max-messages>4</global-max-messages>");
            try (var engine = fixture.engine(files)) {
                engine.start();
                engine.broker()
                        .tenants()
                        .orElseThrow()
                        .create(new Tenant(ACME, Map.of()))
                        .toCompletableFuture()
                        .join();
                try (var connection = fixture.core()) {
                    var session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
                    for (var number = 0; number < 8; number++) {
                        var queue = number % 2 == 0 ? "acme.moves" : "eu.stays";
                        var message = session.createTextMessage("body of " + queue);
                        message.setStringProperty("_AMQ_DUPL_ID", "id" + number);
                        session.createProducer(session.createQueue(queue)).send(message);
                    }
                }
            }
            files.sync();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "acme,, false",
        "acme,, true",
        "default,, false",
        "default,, true",
        "acme, mo, false",
        "default, e, true"
    })
    void successorReachesTheSameResultAfterAnInterruptionAtAnyOperation(
            String tenant, @Nullable String prefix, boolean isNewShard) throws Exception {
        var range = Optional.ofNullable(prefix).map(NameRange::ofPrefix);
        var pruner = new JournalPruner(new SplitSide(new TenantName(tenant), range, isNewShard), 1, Set.of());
        var owner = range.map(names -> "ranges=" + names.text() + ":1").orElse("shard=1");
        var keepsAcme = tenant.equals(ACME.value()) == isNewShard;
        var pruning = new CopyOnWriteArrayList<FileOperation>();
        Map<String, String> expected;
        try (var log = replayed(List.of())) {
            var files = log.files();
            assertThat(contents(files).values())
                    .anyMatch(text -> text.contains("moves"))
                    .anyMatch(text -> text.contains("stays"));
            assertThat(ReplicatedPagingStoreFactory.directories(files)).hasSize(2);
        }
        try (var log = replayed(List.of())) {
            log.onCommit(entry -> pruning.addAll(entry.operations()));
            var files = log.files();
            SplitFiles.prune(files, JOURNAL_FILE_BYTES, pruner);
            files.sync();
            log.onCommit(entry -> {});
            expected = contents(files);
        }

        assertThat(expected.values())
                .anyMatch(text -> text.contains("body of " + (keepsAcme ? "acme.moves" : "eu.stays")))
                .anyMatch(text -> text.contains(owner))
                .noneMatch(text -> text.contains(keepsAcme ? "stays" : "moves"));
        for (var done = 1; done <= pruning.size(); done++) {
            try (var log = replayed(pruning.subList(0, done))) {
                var files = log.files();
                SplitFiles.prune(files, JOURNAL_FILE_BYTES, pruner);

                assertThat(contents(files)).as("after %d operations", done).isEqualTo(expected);
            }
        }
    }

    private HeldLog replayed(List<FileOperation> more) throws Exception {
        var log = new HeldLog(Files.createTempDirectory(directory, "files"), LogWriterLimits.DEFAULT);
        for (var operations : List.of(HISTORY, more)) {
            for (var operation : operations) {
                log.writer.append(operation, LeaderFile.UNHEARD);
            }
        }
        log.writer.barrier().get();
        return log;
    }

    /** Returns the paging files and the latest version of each live journal record, as searchable text. */
    private static Map<String, String> contents(LeaderFiles files) throws Exception {
        var contents = new TreeMap<String, String>();
        for (var name : files.list("paging/")) {
            contents.put(name.value(), text(files.readAll(name).orElseThrow().array()));
        }
        for (var record : records(files, ReplicatedStorageManager.BINDINGS, "activemq-bindings", "bindings")) {
            contents.put(record.id + "/" + record.userRecordType, text(record.data));
        }
        for (var record : records(files, ReplicatedStorageManager.MESSAGES, "activemq-data", "amq")) {
            contents.put(record.id + "/" + record.userRecordType, text(record.data));
        }
        return contents;
    }

    private static List<RecordInfo> records(LeaderFiles files, String directory, String prefix, String extension)
            throws Exception {
        var factory = new ReplicatedFileFactory(
                new FencingErrorListener(files),
                directory,
                new File(directory),
                ReplicatedFileFactory.WritePolicy.ESSENTIAL);
        var journal = new JournalImpl(JOURNAL_FILE_BYTES, 2, -1, 0, 0, factory, prefix, extension, 1);
        var records = new ArrayList<RecordInfo>();
        journal.start();
        try {
            journal.load(records, new ArrayList<>(), null, true);
        } finally {
            journal.stop();
        }
        return records;
    }

    private static String text(byte[] bytes) {
        return new String(bytes, ISO_8859_1).replace("\0", "");
    }
}
