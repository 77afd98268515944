/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

/**
 * The queue or topic to which the receiver of a message should send its reply.
 *
 * @param address the address in the broker, which includes the prefix of the tenant
 */
public record ReplyTo(String address, boolean isTopic) {
    /** Returns {@code queue} or {@code topic}. */
    public String typeLabel() {
        return isTopic ? "topic" : "queue";
    }
}
