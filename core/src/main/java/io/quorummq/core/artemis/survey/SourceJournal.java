/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.survey;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.thread.CauseChain;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.journal.impl.JournalFile;
import org.apache.activemq.artemis.core.journal.impl.JournalFileImpl;
import org.apache.activemq.artemis.core.journal.impl.JournalImpl;
import org.apache.activemq.artemis.core.journal.impl.JournalReaderCallback;

/**
 * Reads one journal of a stopped Artemis broker that is being imported, record by record, as its engine would load it.
 * Artemis' own loader cannot be used, because it creates, renames and deletes files while loading and silently drops
 * damaged records.
 */
final class SourceJournal {
    /** The control file of a compaction that a crash interrupted. It lists the old files and their replacements. */
    static final String COMPACTION = "journal-rename-control.ctr";

    private static final int VERSION_MIN = 1;

    private final Path directory;
    private final String extension;
    private final ReadOnlyFileFactory files;
    private final AtomicReference<ByteBuffer> buffer = new AtomicReference<>();

    /** Receives the records of a journal in the order in which they took effect. */
    interface RecordListener {
        void added(RecordInfo record);

        void updated(RecordInfo record);

        void deleted(long id);

        /** Receives a transaction that was prepared but neither committed nor rolled back. */
        default void prepared(List<RecordInfo> records) {}
    }

    /**
     * Creates a reader for the journal in the directory.
     *
     * @param extension the extension of the journal's files
     */
    SourceJournal(Path directory, String extension) {
        this.directory = directory;
        this.extension = extension;
        this.files = new ReadOnlyFileFactory(directory);
    }

    /**
     * Passes all records of the journal to the reader.
     *
     * @throws ConfigurationException if the journal is damaged
     */
    void read(RecordListener reader) throws IOException {
        var replay = new ReplayCallback(reader);
        try {
            for (var file : inOrder()) {
                replay.begin(file);
                read(file, replay);
            }
        } finally {
            if (buffer.get() != null) {
                files.releaseDirectBuffer(buffer.get());
            }
        }
        replay.end();
    }

    private void read(JournalFile file, JournalReaderCallback callback) throws IOException {
        try {
            JournalImpl.readJournalFile(files, file, callback, buffer);
        } catch (Exception e) {
            var rejection = CauseChain.find(e, ConfigurationException.class);
            if (rejection.isPresent()) {
                throw rejection.get();
            }
            throw new IOException(path(file) + " cannot be read: " + e.getMessage(), e);
        }
    }

    private Path path(JournalFile file) {
        return directory.resolve(file.getFile().getFileName());
    }

    private List<JournalFile> inOrder() throws IOException {
        var opened = new ArrayList<JournalFile>();
        for (var name : names()) {
            if (Files.size(directory.resolve(name)) >= JournalImpl.SIZE_HEADER) {
                opened.add(open(name));
            }
        }
        opened.sort(Comparator.comparingLong(JournalFile::getFileID));
        return opened;
    }

    private Set<String> names() throws IOException {
        var names = new TreeSet<String>();
        try (var found = Files.newDirectoryStream(directory, "*." + extension)) {
            found.forEach(file -> names.add(String.valueOf(file.getFileName())));
        }
        if (Files.exists(directory.resolve(COMPACTION))) {
            finishCompaction(names);
        }
        return names;
    }

    private void finishCompaction(Set<String> names) throws IOException {
        var control = new JournalFileImpl(files.createSequentialFile(COMPACTION), 0, JournalImpl.FORMAT_VERSION);
        read(control, new JournalReaderCallback() {
            @Override
            public void onReadAddRecord(RecordInfo record) {
                var in = ActiveMQBuffers.wrappedBuffer(record.data);
                for (int left = in.readInt(); left > 0; left--) {
                    names.remove(in.readUTF());
                }
                for (int left = in.readInt(); left > 0; left--) {
                    var made = in.readUTF();
                    if (Files.exists(directory.resolve(made))) {
                        names.add(made);
                    }
                }
            }
        });
    }

    private JournalFile open(String name) throws IOException {
        var path = directory.resolve(name);
        var header = ByteBuffer.allocate(JournalImpl.SIZE_HEADER);
        try (var channel = Files.newByteChannel(path)) {
            while (header.hasRemaining() && channel.read(header) >= 0) {}
        }
        header.flip();
        var version = header.getInt();
        if (version < VERSION_MIN || version > JournalImpl.FORMAT_VERSION) {
            throw new ConfigurationException(
                    path + " is damaged or is not an Artemis journal file: its format version is " + version
                            + "; allowed: " + VERSION_MIN + " to " + JournalImpl.FORMAT_VERSION);
        }
        header.getInt(); // Skips the user version, which is always the same.
        return new JournalFileImpl(files.createSequentialFile(name), header.getLong(), version);
    }

    /** Replays journal records to the reader, holding back those of a transaction until it is committed. */
    private final class ReplayCallback implements JournalReaderCallback {
        private final RecordListener reader;
        private final Map<Long, OpenJournalTransaction> open = new HashMap<>();
        private JournalFile file;
        private boolean broken;

        @SuppressWarnings("NullAway.Init")
        ReplayCallback(RecordListener reader) {
            this.reader = reader;
        }

        void begin(JournalFile next) {
            file = next;
            broken = false;
        }

        /**
         * Notes an unreadable record. A truncated record at the end of a file is normal after a crash, but one that is
         * followed by other records means that the file is damaged.
         */
        @Override
        public void markAsDataFile(JournalFile inDoubt) {
            broken = true;
        }

        private void whole() {
            if (broken) {
                throw damaged("a record in it cannot be read");
            }
        }

        private ConfigurationException damaged(String reason) {
            return DamageErrors.inJournal(path(file), reason);
        }

        @SuppressWarnings("ReferenceEquality")
        private OpenJournalTransaction transaction(long id) {
            whole();
            var transaction = open.computeIfAbsent(id, unknown -> new OpenJournalTransaction());
            if (transaction.last != file) {
                transaction.last = file;
                transaction.inLast = 0;
            }
            return transaction;
        }

        @Override
        public void onReadAddRecord(RecordInfo record) {
            whole();
            reader.added(record);
        }

        @Override
        public void onReadUpdateRecord(RecordInfo record) {
            whole();
            reader.updated(record);
        }

        @Override
        public void onReadDeleteRecord(long id) {
            whole();
            reader.deleted(id);
        }

        @Override
        public void onReadAddRecordTX(long id, RecordInfo record) {
            var transaction = transaction(id);
            transaction.records.add(record);
            transaction.inLast++;
        }

        @Override
        public void onReadUpdateRecordTX(long id, RecordInfo record) {
            onReadAddRecordTX(id, record);
        }

        @Override
        public void onReadDeleteRecordTX(long id, RecordInfo record) {
            var transaction = transaction(id);
            transaction.deleted.add(record.id);
            transaction.inLast++;
        }

        @Override
        public void onReadPrepareRecord(long id, byte[] extra, int records) {
            var transaction = transaction(id);
            transaction.prepared = true;
            requireWhole(id, transaction, records);
        }

        @Override
        public void onReadCommitRecord(long id, int records) {
            whole();
            if (!open.containsKey(id)) {
                return; // Its records were deleted, and the files that held them no longer exist.
            }
            var transaction = transaction(id);
            open.remove(id);
            requireWhole(id, transaction, records);
            for (var record : transaction.records) {
                if (record.isUpdate) {
                    reader.updated(record);
                } else {
                    reader.added(record);
                }
            }
            transaction.deleted.forEach(reader::deleted);
        }

        private void requireWhole(long id, OpenJournalTransaction transaction, int records) {
            if (transaction.inLast != records) {
                throw damaged("transaction " + id + " has " + transaction.inLast + " of its " + records + " records");
            }
        }

        @Override
        public void onReadRollbackRecord(long id) {
            whole();
            open.remove(id);
        }

        void end() {
            open.values().stream()
                    .filter(transaction -> transaction.prepared)
                    .forEach(transaction -> reader.prepared(transaction.records));
        }
    }

    private static final class OpenJournalTransaction {
        final List<RecordInfo> records = new ArrayList<>();
        final List<Long> deleted = new ArrayList<>();
        boolean prepared;
        /**
         * The number of the transaction's records in its latest file. Commit and prepare records state this number for
         * their own file.
         */
        int inLast;

        @SuppressWarnings("NullAway.Init")
        JournalFile last;
    }
}
