/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.message.DeadLetterEvent;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.MessageMetadata;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A message as it is shown to an operator. All texts are limited in length.
 *
 * @param originId the ID that the message had when it was sent
 * @param dueMillis when it becomes visible, or 0 if it is visible or that depends on its consumer
 * @param sentId the ID by which its producer knows it
 * @param size the stored size in bytes
 * @param metadata the fields and typed properties as a receive would return them
 */
public record BrowsedMessage(
        MessageId id,
        MessageId originId,
        MessageState state,
        long dueMillis,
        String sentId,
        long enqueued,
        int attempts,
        long size,
        Map<String, String> headers,
        Map<String, String> properties,
        MessageMetadata metadata,
        Body body,
        Optional<DeadLetter> deadLetter,
        List<DeadLetterEvent> history) {
    /** The message body as CMQ callers receive it, possibly truncated. */
    public record Body(String text, boolean isBase64, boolean isCut) {}
}
