/* SPDX-License-Identifier: Apache-2.0 */
/** Decides when messages must be removed from their queue, and moves them to dead-letter queues. */
@NullMarked
package io.quorummq.core.artemis.queue.deadletter;

import org.jspecify.annotations.NullMarked;
