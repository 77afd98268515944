/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import io.quorummq.core.Accounts;
import io.quorummq.core.FeatureLevel;
import java.time.Duration;

/**
 * A message that a CMQ caller sends.
 *
 * @param isBase64 whether the body is the Base64 encoding of a binary body instead of text
 * @param delay the time during which the message stays invisible, or zero
 * @param sender the user who may cancel the message while it is delayed, or empty
 */
public record NewMessage(String body, boolean isBase64, Duration delay, MessageMetadata metadata, String sender) {
    /** Rejects a negative delay. */
    public NewMessage {
        if (delay.isNegative()) {
            throw new IllegalArgumentException("negative delay " + delay + " for a message; allowed: 0 or more");
        }
    }

    /** Creates a text message without metadata. */
    public NewMessage(String body, Duration delay) {
        this(body, false, delay, MessageMetadata.NONE);
    }

    /** Returns the size that the limits apply to, which is the number of bytes in the body and the metadata. */
    public int size() {
        return MessageSize.ofBody(body, isBase64) + metadata.size();
    }

    /** Creates a message whose sender is not recorded. */
    public NewMessage(String body, boolean isBase64, Duration delay, MessageMetadata metadata) {
        this(body, isBase64, delay, metadata, "");
    }

    /** Returns the message with its sender, if it is delayed and every node can store that. */
    public NewMessage sentBy(String account, FeatureLevel level) {
        return delay.isZero() || !level.allows(FeatureLevel.MESSAGE_IDS)
                ? this
                : new NewMessage(body, isBase64, delay, metadata, Accounts.idOf(account));
    }
}
