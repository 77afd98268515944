/* SPDX-License-Identifier: Apache-2.0 */
/** Records the life cycle of messages in queues and topics that have tracing enabled. */
@NullMarked
package io.quorummq.core.artemis.queue.trace;

import org.jspecify.annotations.NullMarked;
