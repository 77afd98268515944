/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.file.OwnerOnlyFiles;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.core.file.TextFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores credentials, one per line, in a small file that only its owner may read.
 *
 * <p>Lookups notice a change by another process within {@value #LOOK_MILLIS} ms, without a background thread. If the
 * file becomes malformed or is deleted while the node runs, the last valid content stays in effect and the problem is
 * logged once. Changes are atomic, durable when the call returns, and mutually exclusive across processes.
 */
public final class CredentialFile implements Credentials {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialFile.class);
    private static final int LOOK_MILLIS = 10;
    private static final long LOOK_NANOS = Duration.ofMillis(LOOK_MILLIS).toNanos();
    private static final long FILE_BYTES_MAX = 8L << 20;
    private static final String HEADER =
            "# QuorumMQ credentials: secretId secretKey roles=NAME,NAME, one a line. Changed by \"quorummq credential\".";

    private final Path file;
    private final LongSupplier nanoTime;
    private final List<Consumer<String>> removalListeners = new CopyOnWriteArrayList<>();
    private final AtomicLong lookAgainAt = new AtomicLong();
    private volatile FileContent content;
    private final Set<String> removed = new LinkedHashSet<>();

    private CredentialFile(Path file, LongSupplier nanoTime) {
        this.file = file;
        this.nanoTime = nanoTime;
        this.content = FileContent.read(file);
        lookAgainAt.set(nanoTime.getAsLong() + LOOK_NANOS);
        warnIfOthersCanRead();
    }

    /**
     * Reads the file, and throws {@link CredentialException} if it is missing or malformed.
     *
     * @param nanoTime a monotonic clock, {@code System::nanoTime} outside tests
     */
    public static CredentialFile open(Path file, LongSupplier nanoTime) {
        return new CredentialFile(file.toAbsolutePath(), nanoTime);
    }

    /** Creates the file with one credential and opens it. Throws if the file already exists. */
    public static CredentialFile create(Path file, Credential first, LongSupplier nanoTime) {
        var path = file.toAbsolutePath();
        try {
            SyncedFiles.create(path, bytes(List.of(HEADER, CredentialLines.line(first))));
            SyncedFiles.syncDirectory(directoryOf(path));
        } catch (FileAlreadyExistsException e) {
            throw new CredentialException("credential file " + path + " already exists", e);
        } catch (IOException e) {
            throw new CredentialException("cannot write credential file " + path + ": " + e, e);
        }
        return open(path, nanoTime);
    }

    @Override
    public Optional<Credential> find(String secretId) {
        var due = lookAgainAt.get();
        var now = nanoTime.getAsLong();
        if (now - due >= 0 && lookAgainAt.compareAndSet(due, now + LOOK_NANOS)) {
            reloadIfChanged();
        }
        return Optional.ofNullable(content.lines.byId().get(secretId));
    }

    /** Checks the file for changes and returns all credentials in file order. */
    public List<Credential> list() {
        reloadIfChanged();
        return List.copyOf(content.lines.byId().values());
    }

    /** Adds a credential. Throws if its ID already exists. */
    public void add(Credential added) {
        change(lines -> lines.with(added));
    }

    /** Changes a credential. Throws if the ID does not exist. */
    public void change(String secretId, UnaryOperator<Credential> change) {
        change(lines -> lines.changed(secretId, change));
    }

    /** Removes a credential. Throws if the ID does not exist. */
    public void remove(String secretId) {
        change(lines -> lines.without(secretId));
    }

    /**
     * Registers a listener that {@link #poll} calls with the ID of each credential that was removed or has lost a key
     * or a role.
     */
    public void onRemoved(Consumer<String> listener) {
        removalListeners.add(listener);
    }

    /**
     * Checks the file for changes and notifies the listeners of the credentials that were removed or restricted since
     * the last call. Meant to be called by a timer.
     */
    public synchronized void poll() {
        reloadIfChanged();
        var gone = List.copyOf(removed);
        removed.clear();
        gone.forEach(this::notifyRemoved);
    }

    private void notifyRemoved(String secretId) {
        for (var listener : removalListeners) {
            try {
                listener.accept(secretId);
            } catch (RuntimeException e) {
                LOG.error(
                        "A listener failed to process the removal of credential {}; connections that use it may still be open",
                        secretId,
                        e);
            }
        }
    }

    /** Reloads the file if it has changed since the last check. */
    private synchronized void reloadIfChanged() {
        var stamp = FileStamp.of(file);
        if (stamp.equals(content.stamp)) {
            return;
        }
        try {
            replaceBy(FileContent.read(file));
            LOG.info(
                    "Reloaded credential file {}: {} credentials",
                    file,
                    content.lines.byId().size());
        } catch (CredentialException e) {
            content = new FileContent(stamp, content.lines);
            LOG.error(
                    "Failed to reload the credential file. The previous credentials stay in effect until it is"
                            + " fixed: {}",
                    e.getMessage());
        }
    }

    /**
     * Replaces the content and records the removed credentials. Every reload records them, so that a credential is
     * reported even if it was added and removed between two polls.
     */
    private void replaceBy(FileContent next) {
        for (var credential : content.lines.byId().values()) {
            if (!next.lines.includes(credential)) {
                removed.add(credential.secretId());
            }
        }
        content = next;
    }

    private synchronized void change(UnaryOperator<CredentialLines> operation) {
        try (var lockChannel = FileChannel.open(sibling(file, ".lock"), createOrWrite(), OwnerOnlyFiles.file(file));
                var lock = lockChannel.lock()) {
            var target = file.toRealPath();
            var changed = operation.apply(FileContent.read(file).lines);
            SyncedFiles.replace(target, bytes(changed.lines()));
            SyncedFiles.syncDirectory(directoryOf(target));
            replaceBy(FileContent.read(file));
            LOG.debug("Changed the credential file while holding lock {}", lock);
        } catch (OverlappingFileLockException e) {
            throw new CredentialException("credential file " + file + " is already being changed; try again", e);
        } catch (IOException e) {
            throw new CredentialException("cannot change credential file " + file + ": " + e, e);
        }
    }

    private void warnIfOthersCanRead() {
        try {
            if (hasPosixPermissions(file)) {
                var permissions = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
                if (!permissions.endsWith("------")) {
                    LOG.warn(
                            "Credential file {} is accessible to users other than its owner ({}). Restrict it"
                                    + " with chmod 600.",
                            file,
                            permissions);
                }
            }
        } catch (IOException e) {
            LOG.warn("Failed to check the permissions of credential file {}: {}", file, e.toString());
        }
    }

    private static byte[] bytes(List<String> lines) {
        return (String.join("\n", lines) + "\n").getBytes(UTF_8);
    }

    private static Set<OpenOption> createOrWrite() {
        return Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    private static boolean hasPosixPermissions(Path path) {
        return Files.getFileAttributeView(directoryOf(path), PosixFileAttributeView.class) != null;
    }

    private static Path sibling(Path path, String suffix) {
        return directoryOf(path).resolve(path.getFileName() + suffix);
    }

    private static Path directoryOf(Path path) {
        var directory = path.getParent();
        if (directory == null) {
            throw new CredentialException(
                    "credential file " + path + " is not a file in a directory; specify the path of a file");
        }
        return directory;
    }

    /** The content of the file together with its stamp at the time it was read. */
    private record FileContent(FileStamp stamp, CredentialLines lines) {
        static FileContent read(Path file) {
            // The stamp is taken first, so that a file that is replaced in the meantime is read again rather than
            // missed.
            var stamp = FileStamp.of(file);
            try {
                if (stamp.size > FILE_BYTES_MAX) {
                    throw new CredentialException(
                            "credential file " + file + " is larger than " + FILE_BYTES_MAX + " bytes");
                }
                return new FileContent(
                        stamp,
                        new CredentialLines(
                                file.toString(), TextFile.read(file).lines().toList()));
            } catch (NoSuchFileException e) {
                throw new CredentialException("credential file " + file + " does not exist", e);
            } catch (CharacterCodingException e) {
                throw new CredentialException("credential file " + file + ": " + e.getMessage(), e);
            } catch (IOException e) {
                throw new CredentialException("cannot read credential file " + file + ": " + e, e);
            }
        }
    }

    /** The file attributes that reveal a change without reading the file. */
    private record FileStamp(
            @Nullable FileTime modified,
            long size,
            @Nullable Object inode) {
        static FileStamp of(Path file) {
            try {
                var attributes = Files.readAttributes(file, BasicFileAttributes.class);
                return new FileStamp(attributes.lastModifiedTime(), attributes.size(), attributes.fileKey());
            } catch (IOException e) {
                // The next attempt to read the file reports the cause.
                return new FileStamp(null, -1, null);
            }
        }
    }
}
