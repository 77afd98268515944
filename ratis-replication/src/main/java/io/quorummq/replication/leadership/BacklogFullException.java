/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import java.io.IOException;

/**
 * Thrown when the log did not accept an operation within the time limit because too many bytes were waiting. The
 * operation is not in the log.
 */
public final class BacklogFullException extends IOException {
    private static final long serialVersionUID = 1L;

    BacklogFullException(String message) {
        super(message);
    }
}
