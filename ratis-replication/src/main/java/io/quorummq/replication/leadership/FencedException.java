/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when this node may no longer write in the term in which it was writing. The outcome of pending operations is
 * unknown.
 */
public final class FencedException extends IOException {
    private static final long serialVersionUID = 1L;

    public FencedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
