/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

/**
 * The result of previewing a change of queue attributes.
 *
 * @param queue the queue as it would be after the change
 * @param tooOld how many of its first {@link #MESSAGES_MAX} messages would be too old and be removed immediately
 */
public record AttributeChangePreview(CmqQueue queue, long tooOld) {
    /** The maximum number of messages that a preview examines. */
    public static final int MESSAGES_MAX = 10_000;
}
