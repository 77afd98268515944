/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.trace;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** What the CMQ rules need of the broker's traces. */
public interface Traces {
    /** Completes within a bounded amount of work, be it with nothing but where to go on. */
    CompletionStage<TracePage> find(Destination destination, TraceQuery query);

    /** Has traces name this credential for all that the work does or asks for on this thread. */
    default <T> T onBehalfOf(String account, Supplier<T> work) {
        return work.get();
    }
}
