/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.message.QueueName;
import java.time.Instant;

/**
 * The broker's metadata for one queue.
 *
 * @param id "queue-" followed by eight characters; stable for the life of the queue
 * @param governed whether the queue was created by CreateQueue or changed by SetQueueAttributes; its attributes are
 *     enforced only in that case
 */
public record QueueRecord(
        QueueName name, String id, QueueAttributes attributes, boolean governed, Instant created, Instant modified) {}
