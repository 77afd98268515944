/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log files and hang reports that a node gives up rather than stay closed for a full disk. The newer part of the audit log
 * is not among them, because a user who can fill the disk must not be able to erase it.
 */
record ExpendableLogs(Path directory, Path data) {
    private static final Logger LOG = LoggerFactory.getLogger(ExpendableLogs.class);
    private static final long CURRENT_BYTES_MIN = 256 << 10;

    /** Some million entries, and far less than the room that a node has below the default limit. */
    private static final long AUDIT_BYTES_KEPT = 32L << 20;

    /** Deletes the oldest finished file, or else empties the current log. Returns false if neither would help the data. */
    boolean deleteOldest() {
        try {
            return discardOldest();
        } catch (IOException e) {
            // The node may still have enough room to open, and a warning at every check would take more of it.
            LOG.debug("Failed to delete a file in {}", directory, e);
            return false;
        }
    }

    private boolean discardOldest() throws IOException {
        if (!Files.isDirectory(directory) || !Files.getFileStore(directory).equals(Files.getFileStore(data))) {
            return false;
        }
        var oldest = newestFirst("{quorummq-*.log,quorummq-*.log.gz,hang-*.txt}").stream()
                .reduce((newer, older) -> older);
        if (oldest.isEmpty()) {
            oldest = oldestSpareAuditFile();
        }
        var file = oldest.orElse(directory.resolve("quorummq.log"));
        if (oldest.isPresent()) {
            Files.delete(file);
        } else if (file.toFile().length() >= CURRENT_BYTES_MIN) {
            Files.write(file, new byte[0]); // Log4j keeps the file open, and appends.
        } else {
            return false;
        }
        LOG.warn("Discarded {}, because the disk is full and the node could not open otherwise", file);
        return true;
    }

    private Optional<Path> oldestSpareAuditFile() throws IOException {
        var files = newestFirst("audit-*.log.gz");
        var newerBytes = files.stream()
                .limit(Math.max(0, files.size() - 1))
                .mapToLong(file -> file.toFile().length())
                .sum();
        return newerBytes >= AUDIT_BYTES_KEPT ? Optional.of(files.getLast()) : Optional.empty();
    }

    private List<Path> newestFirst(String glob) throws IOException {
        var found = new ArrayList<Path>();
        try (var files = Files.newDirectoryStream(directory, glob)) {
            files.forEach(found::add);
        }
        found.sort(Comparator.comparingLong(file -> -file.toFile().lastModified()));
        return found;
    }
}
