/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * A message that a CMQ caller sends, consisting of a text body and a delay during which it stays invisible (zero for
 * none).
 */
public record NewMessage(String body, Duration delay) {
    /** Rejects a negative delay. */
    public NewMessage {
        if (delay.isNegative()) {
            throw new IllegalArgumentException("negative delay " + delay + " for a message; allowed: 0 or more");
        }
    }

    /** Returns the size of the body as CMQ counts it, in UTF-8 bytes. */
    public int size() {
        return body.getBytes(StandardCharsets.UTF_8).length;
    }
}
