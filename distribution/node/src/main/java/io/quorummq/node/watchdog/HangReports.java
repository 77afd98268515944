/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.watchdog;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread dumps in a node's log directory. They are also its record of hangs, which survives a restart. */
final class HangReports {
    static final int FILES_MAX = 10;
    static final Duration RECENT = Duration.ofHours(24);

    private static final Logger LOG = LoggerFactory.getLogger(HangReports.class);
    private static final int CHARACTERS_MAX = 4 << 20;
    private static final Pattern NAME = Pattern.compile("hang-\\d{8}T\\d{6}\\.\\d{3}Z\\.txt");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);

    private final Path directory;
    private final InstantSource wall;
    private volatile List<Path> recent = List.of();

    HangReports(Path directory, InstantSource wall) {
        this.directory = directory;
        this.wall = wall;
    }

    /** Writes a report, and deletes the oldest ones beyond the limit. */
    synchronized void write(String finding, String dump) {
        var file = fileAt(wall.instant());
        try {
            Files.createDirectories(directory);
            for (var old : list().stream().skip(FILES_MAX - 1).toList()) {
                Files.deleteIfExists(old);
            }
            Files.writeString(file, finding + "\n" + dump.substring(0, Math.min(dump.length(), CHARACTERS_MAX)));
            LOG.error("Wrote a thread dump to {}. Please include it in a bug report.", file);
        } catch (IOException e) {
            LOG.error("Failed to write a thread dump to {}: {}. The threads are:{}", file, e.toString(), dump);
        }
        refresh();
    }

    /** Reads the directory again, in which an operator may have deleted reports. */
    synchronized void refresh() {
        var oldest = fileAt(wall.instant().minus(RECENT));
        try {
            recent = list().stream().filter(file -> file.compareTo(oldest) > 0).toList();
        } catch (IOException e) {
            LOG.debug("Failed to list the thread dumps in {}", directory, e);
        }
    }

    /** Returns the recent reports, newest first, without reading the disk. */
    List<Path> recent() {
        return recent;
    }

    private Path fileAt(Instant time) {
        return directory.resolve("hang-" + TIME.format(time) + ".txt");
    }

    private List<Path> list() throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(
                            file -> NAME.matcher(file.getFileName().toString()).matches())
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }
}
