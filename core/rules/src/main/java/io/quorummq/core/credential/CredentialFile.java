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
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores credentials, one per line, in a small file that only its owner may read.
 *
 * <p>Changes are atomic, durable when the call returns, and mutually exclusive across processes.
 */
public final class CredentialFile {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialFile.class);
    private static final long FILE_BYTES_MAX = 8L << 20;
    private static final String HEADER =
            "# QuorumMQ credentials: secretId secretKey roles=NAME,NAME, one a line. Changed by \"quorummq credential\".";

    private final Path file;

    private CredentialFile(Path file) {
        this.file = file;
    }

    /** Reads the file, and throws {@link CredentialException} if it is missing or malformed. */
    public static CredentialFile open(Path file) {
        var opened = new CredentialFile(file.toAbsolutePath());
        opened.read();
        opened.warnIfOthersCanRead();
        return opened;
    }

    /** Creates the file with one credential and opens it. Throws if the file already exists. */
    public static CredentialFile create(Path file, Credential first) {
        var path = file.toAbsolutePath();
        try {
            SyncedFiles.create(path, bytes(List.of(HEADER, CredentialLines.line(first))));
            SyncedFiles.syncDirectory(directoryOf(path));
        } catch (FileAlreadyExistsException e) {
            throw new CredentialException("credential file " + path + " already exists", e);
        } catch (IOException e) {
            throw new CredentialException("cannot write credential file " + path + ": " + e, e);
        }
        return open(path);
    }

    /** Returns all credentials in file order. */
    public List<Credential> list() {
        return List.copyOf(read().byId().values());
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

    private synchronized void change(UnaryOperator<CredentialLines> operation) {
        try (var lockChannel = FileChannel.open(sibling(file, ".lock"), createOrWrite(), OwnerOnlyFiles.file(file));
                var lock = lockChannel.lock()) {
            var target = file.toRealPath();
            var changed = operation.apply(read());
            SyncedFiles.replace(target, bytes(changed.lines()));
            SyncedFiles.syncDirectory(directoryOf(target));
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

    private CredentialLines read() {
        try {
            if (Files.size(file) > FILE_BYTES_MAX) {
                throw new CredentialException(
                        "credential file " + file + " is larger than " + FILE_BYTES_MAX + " bytes");
            }
            return new CredentialLines(
                    file.toString(), TextFile.read(file).lines().toList());
        } catch (NoSuchFileException e) {
            throw new CredentialException("credential file " + file + " does not exist", e);
        } catch (CharacterCodingException e) {
            throw new CredentialException("credential file " + file + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new CredentialException("cannot read credential file " + file + ": " + e, e);
        }
    }
}
