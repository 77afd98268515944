/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

/**
 * Thrown when the bytes on disk differ from those that were written. The exception identifies the location, and none of
 * the damaged bytes were returned to the caller.
 */
public final class DamageException extends RuntimeException {
    private final String file;
    private final long offset;

    DamageException(String file, long offset, String reason) {
        super("damaged: " + file + " at offset " + offset + ": " + reason);
        this.file = file;
        this.offset = offset;
    }

    /** Returns the damaged file's path on disk and, if it has one, its logical name. */
    public String file() {
        return file;
    }

    /** Returns the offset at which the damaged block begins. */
    public long offset() {
        return offset;
    }
}
