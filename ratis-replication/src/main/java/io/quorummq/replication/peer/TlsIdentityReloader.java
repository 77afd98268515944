/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads the node's TLS files when they change, so that renewed certificates apply to the next connection without a
 * restart.
 */
final class TlsIdentityReloader {
    private static final Logger LOG = LoggerFactory.getLogger(TlsIdentityReloader.class);
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final TlsFiles files;
    private final LongSupplier nanoTime;
    private TlsIdentity identity;
    private List<FileTime> read;
    private long lookedAt;

    /** Reads the files. If a later reload fails, the last valid files stay in effect. */
    TlsIdentityReloader(TlsFiles files, LongSupplier nanoTime) throws IOException {
        this.files = files;
        this.nanoTime = nanoTime;
        read = modificationTimes();
        identity = files.read();
        lookedAt = nanoTime.getAsLong();
    }

    synchronized TlsIdentity current() {
        var ticks = nanoTime.getAsLong();
        if (ticks - lookedAt > LOOK_NANOS) {
            lookedAt = ticks;
            reloadIfChanged();
        }
        return identity;
    }

    private void reloadIfChanged() {
        try {
            var times = modificationTimes();
            if (times.equals(read)) {
                return;
            }
            identity = files.read();
            read = times;
            LOG.info("Reloaded the TLS files in {}; they are valid until {}", files.directory(), identity.validUntil());
        } catch (IOException e) {
            // The files are replaced one at a time, so they may be inconsistent for a moment.
            LOG.warn(
                    "The TLS files in {} have changed but cannot be loaded yet; keeping the previous ones: {}",
                    files.directory(),
                    e.getMessage());
        }
    }

    private List<FileTime> modificationTimes() throws IOException {
        var times = new ArrayList<FileTime>();
        for (var name : List.of(TlsFiles.AUTHORITY, TlsFiles.CERTIFICATE, TlsFiles.KEY)) {
            times.add(Files.getLastModifiedTime(files.directory().resolve(name)));
        }
        return times;
    }
}
