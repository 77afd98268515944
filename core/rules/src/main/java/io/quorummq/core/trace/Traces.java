/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.trace;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Lets the CMQ API search the broker's message traces, and attribute trace events to the calling credential. */
public interface Traces {
    /**
     * Searches a trace with a limited amount of work. The result may contain no events and only a cursor for
     * continuing.
     */
    CompletionStage<TracePage> find(TraceDestination destination, TraceQuery query);

    /**
     * Runs the work and attributes the trace events that it causes or requests on this thread to the given credential.
     */
    default <T> T onBehalfOf(String account, Supplier<T> work) {
        return work.get();
    }
}
