/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split;

import io.quorummq.control.shard.DataDirectory;
import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.StoreCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the directories {@code split-<number>} in a node's data directory. A copy stays there until the layout names
 * its hash, so no replica can open the copy of a split that is undecided or was cancelled.
 */
record CopyDirectories(DataDirectory data) {
    private static final Logger LOG = LoggerFactory.getLogger(CopyDirectories.class);
    private static final String PREFIX = "split-";

    /** Returns the disk for a split's copy, after creating its directory durably. */
    Disk create(long split) throws IOException {
        var disk = data.disk(of(split));
        data.sync(data.path());
        return disk;
    }

    /** Returns the numbers of the splits that have a directory. */
    List<Long> list() throws IOException {
        return data.list().stream()
                .filter(name -> name.matches(PREFIX + "[0-9]{1,18}"))
                .map(name -> Long.valueOf(name.substring(PREFIX.length())))
                .toList();
    }

    Optional<String> sealedHash(long split) throws IOException {
        return sealedHash(of(split));
    }

    private Optional<String> sealedHash(Path directory) throws IOException {
        try {
            return data.exists(directory) ? StoreCopy.sealedHash(data.disk(directory)) : Optional.empty();
        } catch (DamageException e) {
            LOG.warn("Ignoring the copy for a shard split in {}: {}", directory, e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Moves the sealed copy with the given hash into a new replica's directory, unless it is already there.
     *
     * @param files the replica's directory, which must exist and be two levels below the data directory
     * @return whether the replica now has the files
     */
    boolean moveTo(Path files, String hash) throws IOException {
        for (var split : list()) {
            if (sealedHash(files).isEmpty() && sealedHash(split).equals(Optional.of(hash))) {
                data.move(of(split), files);
            }
        }
        data.sync(files.resolve(".."));
        data.sync(data.path());
        return sealedHash(files).isPresent();
    }

    void delete(long split) throws IOException {
        data.delete(of(split));
    }

    Path of(long split) {
        return data.path().resolve(PREFIX + split);
    }
}
