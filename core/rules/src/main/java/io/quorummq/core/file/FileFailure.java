/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.file;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Describes file system errors in words. For most of them, Java's own message is only the path. */
public final class FileFailure {
    private FileFailure() {}

    /**
     * Returns the path and the reason for a file system error, or the exception's own message for any other failure.
     */
    public static String text(IOException failure) {
        if (failure instanceof FileSystemException refused && refused.getReason() == null) {
            return refused.getFile() + ": " + reason(refused);
        }
        var text = failure.getMessage();
        return text == null ? failure.getClass().getSimpleName() : text;
    }

    private static String reason(FileSystemException refused) {
        if (refused instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (refused instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (refused instanceof FileAlreadyExistsException) {
            return "file already exists";
        }
        if (refused instanceof NotDirectoryException) {
            return "not a directory";
        }
        return refused instanceof DirectoryNotEmptyException
                ? "directory not empty"
                : refused.getClass().getSimpleName();
    }
}
