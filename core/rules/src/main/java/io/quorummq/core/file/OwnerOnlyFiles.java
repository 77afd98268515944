/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.file;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Creates files and directories that only their owner can access from the moment of creation, because they hold
 * secrets.
 */
public final class OwnerOnlyFiles {
    private static final String FILE = "rw-------";
    private static final String DIRECTORY = "rwx------";

    private OwnerOnlyFiles() {}

    /**
     * Returns the attributes for creating a file at this path, or none if the file system does not support POSIX
     * permissions.
     */
    public static FileAttribute<?>[] file(Path path) {
        return attributes(path, FILE);
    }

    /** Creates an empty file. An existing file is left unchanged. */
    public static void createFile(Path path) throws IOException {
        try {
            Files.createFile(path, file(path));
        } catch (FileAlreadyExistsException e) {
            if (!Files.isRegularFile(path)) {
                throw e;
            }
        }
    }

    /**
     * Creates a directory. An existing directory is left unchanged, and missing parents are created with the default
     * permissions.
     */
    public static void createDirectory(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            return;
        }
        var parent = path.toAbsolutePath().getParent();
        if (parent != null) {
            Files.createDirectories(parent);
        }
        try {
            Files.createDirectory(path, attributes(path, DIRECTORY));
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(path)) {
                throw e;
            }
        }
    }

    private static FileAttribute<?>[] attributes(Path path, String permissions) {
        var parent = path.toAbsolutePath().getParent();
        return parent == null || Files.getFileAttributeView(parent, PosixFileAttributeView.class) == null
                ? new FileAttribute<?>[0]
                : new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                };
    }
}
