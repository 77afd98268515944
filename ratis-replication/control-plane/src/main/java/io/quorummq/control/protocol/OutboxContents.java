/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.core.queue.WaitingMessage;
import java.time.Duration;
import java.util.List;

/** The first messages of one outbox, in the order in which they will be forwarded. */
public record OutboxContents(List<Entry> messages) {
    /** One {@link WaitingMessage}. */
    public record Entry(long id, long bytes, long ageMillis, String user) {
        public Duration age() {
            return Duration.ofMillis(ageMillis);
        }
    }

    public static OutboxContents of(List<WaitingMessage> waiting) {
        return new OutboxContents(waiting.stream()
                .map(message ->
                        new Entry(message.id(), message.bytes(), message.age().toMillis(), message.user()))
                .toList());
    }
}
