/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The result of previewing a rewind, which replays a queue's consumed messages from a given time.
 *
 * @param messages the number of consumed messages that would be replayed
 * @param first when the oldest of them was produced
 * @param last when the newest of them was produced
 * @param consumers the remote addresses of the JMS and AMQP clients that currently consume from the queue
 */
public record RewindPreview(long messages, Optional<Instant> first, Optional<Instant> last, List<String> consumers) {
    public RewindPreview {
        consumers = List.copyOf(consumers);
    }
}
