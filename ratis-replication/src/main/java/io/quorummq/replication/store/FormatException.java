/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

/**
 * Thrown when this release cannot read a log entry or a manifest, because it is malformed or has an unknown version.
 */
public final class FormatException extends RuntimeException {
    FormatException(String message) {
        super(message);
    }
}
