/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import java.time.Instant;
import java.util.Optional;

/**
 * A message as it is returned by one receive.
 *
 * @param originId the ID that the message had when it was sent, which its dead letters and other copies share
 * @param storedId the number under which its queue holds the message
 * @param isBase64 whether the body is the Base64 encoding of bytes that are not UTF-8 text, which a JMS or AMQP
 *     producer may send
 * @param isStructured whether the body stands for a map, a stream or an object
 * @param firstReceived when the message was first received; never changes
 * @param visibleAgain when the lease of this receive ends, which also invalidates the handle
 * @param receiveCount how often the message has been received, including this time; starts at 1
 * @param deadLetter the message's origin, if it was dead-lettered from another queue
 */
public record Delivery(
        MessageId id,
        MessageId originId,
        long storedId,
        ReceiptHandle handle,
        String body,
        boolean isBase64,
        boolean isStructured,
        Instant enqueued,
        Instant firstReceived,
        Instant visibleAgain,
        int receiveCount,
        Optional<DeadLetter> deadLetter,
        MessageMetadata metadata) {}
