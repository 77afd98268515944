/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.trace;

/** A queue that supports message tracing. */
public interface TraceableQueue {
    QueueTrace trace();
}
