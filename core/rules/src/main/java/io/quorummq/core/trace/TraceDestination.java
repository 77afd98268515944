/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.trace;

/** Identifies the queue or topic that a trace belongs to. A queue and a topic may have the same name. */
public record TraceDestination(String name, boolean isTopic) {
    public static TraceDestination queue(String name) {
        return new TraceDestination(name, false);
    }

    public static TraceDestination topic(String name) {
        return new TraceDestination(name, true);
    }
}
