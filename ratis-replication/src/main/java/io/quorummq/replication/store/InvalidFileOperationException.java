/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

/**
 * Thrown when a file operation contradicts the file table, regardless of what is on disk. The writer of the entry had a
 * wrong view of the files. The operation has changed nothing.
 */
final class InvalidFileOperationException extends RuntimeException {
    InvalidFileOperationException(String message) {
        super(message);
    }
}
