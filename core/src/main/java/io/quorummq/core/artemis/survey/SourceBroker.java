/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.survey;

import io.quorummq.core.ConfigurationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The locations of the files of a stopped Artemis broker that is to be imported.
 *
 * @param locks the directory in which the broker holds a lock while it runs
 * @param notTaken descriptions of other stored data that is not imported, because only that broker can use it
 */
public record SourceBroker(
        Path journal, Path bindings, Path paging, Path largeMessages, Path locks, List<String> notTaken) {
    private static final Predicate<String> JOURNAL =
            file("(activemq-data-.*\\.amq(\\.cmp)?)|" + SourceJournal.COMPACTION);
    private static final Predicate<String> BINDINGS =
            file("(activemq-bindings-.*\\.bindings(\\.cmp)?)|" + SourceJournal.COMPACTION);
    private static final Predicate<String> PAGES = file("[0-9]+\\.page|" + SourcePageReader.ADDRESS);
    private static final Predicate<String> LARGE_MESSAGES = file("[0-9]+\\.msg");

    /** The prefix of the data that a broker sets aside when it becomes the backup of another broker. */
    private static final String REPLACED = "oldreplica.";

    private static final char ACTIVE = 'L';

    /** Makes a defensive copy of the list. */
    public SourceBroker {
        notTaken = List.copyOf(notTaken);
    }

    private static Predicate<String> file(String name) {
        return Pattern.compile(name).asMatchPredicate();
    }

    /**
     * Returns all files to import, keyed by the names under which a QuorumMQ engine expects them.
     *
     * @throws ConfigurationException if the journal is missing or incomplete
     */
    public SortedMap<String, Path> files() throws IOException {
        var files = new TreeMap<String, Path>();
        add(files, "journal/", journal, JOURNAL);
        add(files, "bindings/", bindings, BINDINGS);
        add(files, "large/", largeMessages, LARGE_MESSAGES);
        for (var store : list(paging)) {
            if (Files.exists(store.resolve(SourcePageReader.ADDRESS))) {
                add(files, "paging/" + store.getFileName() + "/", store, PAGES);
            }
        }
        return Collections.unmodifiableSortedMap(files);
    }

    private static void add(SortedMap<String, Path> files, String prefix, Path directory, Predicate<String> wanted)
            throws IOException {
        for (var file : list(directory)) {
            var name = String.valueOf(file.getFileName());
            if (wanted.test(name)) {
                if (!Files.isRegularFile(file)) {
                    throw new ConfigurationException(
                            file + " is neither a regular file nor a link to one. Restore the original file");
                }
                files.put(prefix + name, file);
            }
        }
    }

    /**
     * Lists a directory, or returns an empty list if it does not exist. Brokers create some directories only when they
     * need them.
     */
    static List<Path> list(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (var entries = Files.newDirectoryStream(directory)) {
            var paths = new ArrayList<Path>();
            entries.forEach(paths::add);
            return paths;
        }
    }

    /** Returns the size of each message journal file in bytes. The new cluster must continue with the same size. */
    public long journalFileBytes() throws IOException {
        var sizes = new TreeMap<Long, Path>();
        for (var file : list(journal)) {
            if (file.toString().endsWith(".amq")) {
                sizes.put(Files.size(file), file);
            }
        }
        if (sizes.isEmpty()) {
            throw new ConfigurationException(
                    "there is no message journal in " + journal + ": the directory has no .amq files to import");
        }
        if (sizes.size() > 1) {
            throw new ConfigurationException(sizes.firstEntry().getValue() + " has " + sizes.firstKey() + " bytes, but "
                    + sizes.lastEntry().getValue() + " has " + sizes.lastKey()
                    + ". Restore the truncated file or, if journal-file-size was changed, give all files the"
                    + " same size with 'artemis data compact'");
        }
        return sizes.firstKey();
    }

    /**
     * Returns whether the broker stopped without a clean shutdown, according to the state in the lock file that also
     * holds its ID.
     */
    boolean hasCrashed() throws IOException {
        var state = locks.resolve("server.lock");
        if (!Files.exists(state)) {
            return false;
        }
        try (var in = Files.newInputStream(state)) {
            return in.read() == ACTIVE;
        }
    }

    /** Returns the data that was set aside when this broker became the backup of another broker. */
    List<Path> replaced() throws IOException {
        var replaced = new ArrayList<Path>();
        for (var directory : List.of(journal, bindings, paging, largeMessages)) {
            list(directory).stream()
                    .filter(entry -> String.valueOf(entry.getFileName()).startsWith(REPLACED))
                    .forEach(replaced::add);
        }
        return replaced;
    }
}
