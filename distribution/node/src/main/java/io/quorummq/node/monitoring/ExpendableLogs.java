/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log files and hang reports that a node gives up rather than stay closed for a full disk. The audit log is not among them,
 * because whoever can fill the disk must not be able to erase it.
 */
record ExpendableLogs(Path directory, Path data) {
    private static final Logger LOG = LoggerFactory.getLogger(ExpendableLogs.class);
    private static final long CURRENT_BYTES_MIN = 256 << 10;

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
        var finished = new ArrayList<Path>();
        try (var files = Files.newDirectoryStream(directory, "{quorummq-*.log,quorummq-*.log.gz,hang-*.txt}")) {
            files.forEach(finished::add);
        }
        var oldest = finished.stream()
                .min(Comparator.comparingLong(file -> file.toFile().lastModified()));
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
}
