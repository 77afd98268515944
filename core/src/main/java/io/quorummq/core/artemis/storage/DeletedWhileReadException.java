/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import java.nio.file.NoSuchFileException;

/** A file was deleted while somebody read it. A disk would let the reader finish; a replicated file cannot, and nothing is wrong with it. */
public final class DeletedWhileReadException extends NoSuchFileException {
    private static final long serialVersionUID = 1L;

    public DeletedWhileReadException(String file) {
        super(file);
    }
}
