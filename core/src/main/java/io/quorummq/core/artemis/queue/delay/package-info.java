/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Delayed delivery for all protocols. Messages that are not due soon are paged to bucket queues and moved to their
 * destination queues when they are due. See {@code docs/features/delayed-messages.md} for an overview.
 */
@NullMarked
package io.quorummq.core.artemis.queue.delay;

import org.jspecify.annotations.NullMarked;
