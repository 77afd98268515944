/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.trace;

/** Identifies the queue or topic that a trace belongs to. A queue and a topic may have the same name. */
public record Destination(String name, boolean isTopic) {
    public static Destination queue(String name) {
        return new Destination(name, false);
    }

    public static Destination topic(String name) {
        return new Destination(name, true);
    }
}
