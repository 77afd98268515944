/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.push;

import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.message.ReceiptHandle;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A message that is ready to be posted.
 *
 * @param handle the receipt handle, which owns the message until {@code leasedUntil}
 * @param bytes the approximate memory needed to read the body
 * @param body reads the body; valid only while the message is leased
 * @param metadata reads the header fields and properties; valid only while the message is leased
 * @param attempt how often the message has been taken for posting, including this time; starts at 1
 */
public record PushMessage(
        MessageId id,
        ReceiptHandle handle,
        long bytes,
        Supplier<Body> body,
        Supplier<MessageMetadata> metadata,
        List<String> tags,
        Optional<String> routingKey,
        Instant published,
        Instant leasedUntil,
        int attempt) {
    /** Makes a defensive copy of the list. */
    public PushMessage {
        tags = List.copyOf(tags);
    }

    /**
     * The published message body.
     *
     * @param isBase64 whether the text is the Base64 encoding of bytes that are not UTF-8, which a JMS or AMQP
     *     producer may publish
     */
    public record Body(String text, boolean isBase64) {}
}
