/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.artemis.storage.message.ConversionSizeLimit;
import io.quorummq.core.artemis.storage.message.MessageBody;
import io.quorummq.core.message.MessageSize;
import io.quorummq.core.queue.SendRules;
import org.apache.activemq.artemis.api.core.Message;

/** Enforces the maximum body size for JMS and AMQP messages that are sent to a CMQ queue. */
public final class BodySizeRule {
    /**
     * The allowance for headers and properties. A large message that exceeds the size limit by more than this is
     * rejected without reading its body.
     */
    private static final long PROPERTY_BYTES = 64 << 10;

    private BodySizeRule() {}

    /** Rejects a message that is larger than the queue allows with error 4400/10230. */
    public static void check(SendRules rules, Message message) {
        if (rules.limitsSize()
                && Math.max(message.getWholeMessageSize(), ConversionSizeLimit.of(message)) > rules.maxMessageBytes()) {
            rules.checkSize(bodyBytes(message, rules.maxMessageBytes()));
        }
    }

    /**
     * Returns the size of the body, which is all that counts, as over HTTP. A large body is a file and is read only if
     * its stored size is inconclusive, since the UTF-16 text of a Core message takes up to twice the space of its UTF-8
     * encoding.
     */
    private static long bodyBytes(Message message, long bytesMax) {
        var unread = ConversionSizeLimit.of(message);
        if (unread > 2 * bytesMax + PROPERTY_BYTES) {
            return unread;
        }
        var body = MessageBody.of(message);
        return MessageSize.ofBody(body.text(), body.isBase64());
    }
}
