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
 * Where a stopped Artemis broker has its files.
 *
 * @param locks where it holds a lock while it runs
 * @param notTaken what else it stored, which is of no use without it
 */
public record OldBroker(
        Path journal, Path bindings, Path paging, Path largeMessages, Path locks, List<String> notTaken) {
    private static final Predicate<String> JOURNAL = file("(activemq-data-.*\\.amq(\\.cmp)?)|" + OldJournal.COMPACTION);
    private static final Predicate<String> BINDINGS =
            file("(activemq-bindings-.*\\.bindings(\\.cmp)?)|" + OldJournal.COMPACTION);
    private static final Predicate<String> PAGES = file("[0-9]+\\.page|" + Pages.ADDRESS);
    private static final Predicate<String> LARGE_MESSAGES = file("[0-9]+\\.msg");

    /** What a broker puts aside when it becomes the backup of another. */
    private static final String REPLACED = "oldreplica.";

    private static final char ACTIVE = 'L';

    /** Copies the list. */
    public OldBroker {
        notTaken = List.copyOf(notTaken);
    }

    private static Predicate<String> file(String name) {
        return Pattern.compile(name).asMatchPredicate();
    }

    /**
     * All that is taken, by the names under which an engine of ours looks for it.
     *
     * @throws ConfigurationException if there is no journal, or it is not whole
     */
    public SortedMap<String, Path> files() throws IOException {
        var files = new TreeMap<String, Path>();
        add(files, "journal/", journal, JOURNAL);
        add(files, "bindings/", bindings, BINDINGS);
        add(files, "large/", largeMessages, LARGE_MESSAGES);
        for (var store : list(paging)) {
            if (Files.exists(store.resolve(Pages.ADDRESS))) {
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

    /** None if there is no such directory: brokers make some of them when they need them. */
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

    /** How large each file of the message journal is, in bytes: the new cluster has to go on with the same size. */
    public long journalFileBytes() throws IOException {
        var sizes = new TreeMap<Long, Path>();
        for (var file : list(journal)) {
            if (file.toString().endsWith(".amq")) {
                sizes.put(Files.size(file), file);
            }
        }
        if (sizes.isEmpty()) {
            throw new ConfigurationException("there is no message journal in " + journal);
        }
        if (sizes.size() > 1) {
            throw new ConfigurationException(sizes.firstEntry().getValue() + " has " + sizes.firstKey() + " bytes, but "
                    + sizes.lastEntry().getValue() + " has " + sizes.lastKey()
                    + ". Restore the truncated file or, if journal-file-size was changed, give all files the"
                    + " same size with 'artemis data compact'");
        }
        return sizes.firstKey();
    }

    /** Whether the broker was killed: it says so itself in the file that also has its id. */
    boolean hasCrashed() throws IOException {
        var state = locks.resolve("server.lock");
        if (!Files.exists(state)) {
            return false;
        }
        try (var in = Files.newInputStream(state)) {
            return in.read() == ACTIVE;
        }
    }

    /** What was put aside when this broker became the backup of another one. */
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
