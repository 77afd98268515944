/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import java.nio.file.NoSuchFileException;

/**
 * Thrown when a file is deleted while it is being read. A local file system would let the reader finish, but a
 * replicated file cannot. This does not indicate corruption.
 */
public final class DeletedWhileReadException extends NoSuchFileException {
    private static final long serialVersionUID = 1L;

    public DeletedWhileReadException(String file) {
        super(file);
    }
}
