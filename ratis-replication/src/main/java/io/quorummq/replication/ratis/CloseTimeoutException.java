/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import java.io.IOException;

/**
 * Thrown when closing timed out and was left running in the background. Its resources may still be in use, so the
 * process must exit.
 */
public final class CloseTimeoutException extends IOException {
    private static final long serialVersionUID = 1;

    CloseTimeoutException(String message, Throwable cause) {
        super(message, cause);
    }
}
