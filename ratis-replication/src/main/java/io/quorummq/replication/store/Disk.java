/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.io.IOException;
import java.util.List;

/**
 * The file system operations that the store needs, under one root directory. Paths are relative to the root and use
 * slashes. Written data is durable only after an fsync of the file. A creation, rename or unlink is durable only after
 * an fsync of its directory.
 */
public interface Disk {
    /**
     * Opens a file for reading and writing. All handles on the same path see the same bytes. Throws
     * {@link java.io.FileNotFoundException} if the file is missing and must not be created.
     */
    DiskFile open(String path, boolean create) throws IOException;

    boolean exists(String path) throws IOException;

    /** Renames a file atomically, replacing any existing target. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file. A missing file is not an error. */
    void unlink(String path) throws IOException;

    /**
     * Returns the names of the files and subdirectories in a directory, in no particular order, or an empty list if the
     * directory is missing. The empty string denotes the root.
     */
    List<String> list(String directory) throws IOException;

    /** Creates a directory, whose parent must exist. An existing directory is not an error. */
    void makeDirectory(String directory) throws IOException;

    /** Removes a directory, which must be empty. A missing directory is not an error. */
    void removeDirectory(String directory) throws IOException;

    /**
     * Makes all earlier creations, renames and unlinks in this directory durable. The store never retries a failure.
     */
    void fsyncDirectory(String directory) throws IOException;
}
