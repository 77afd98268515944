/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.message.DeadLetterEvent;
import io.quorummq.core.message.MessageId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A message as an operator reads it; all texts are bounded.
 *
 * @param sentId what its sender knows it by
 * @param size in bytes, as it is stored
 */
public record BrowsedMessage(
        MessageId id,
        String sentId,
        long enqueued,
        int attempts,
        long size,
        Map<String, String> headers,
        Map<String, String> properties,
        Body body,
        Optional<DeadLetter> deadLetter,
        List<DeadLetterEvent> history) {
    /** As CMQ callers get it, or its beginning. */
    public record Body(String text, boolean isBase64, boolean isCut) {}
}
