/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.watchdog;

import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The frames of a thread that runs the engine's code, from the innermost to the one at which its task entered the engine.
 */
record StackFrames(List<StackTraceElement> frames) {
    private static final String ARTEMIS = "org.apache.activemq.artemis.";

    private static final List<String> ENGINE = List.of(
            ARTEMIS + "core.",
            ARTEMIS + "protocol.",
            "io.quorummq.core.artemis.",
            "io.quorummq.replication.artemis.",
            "io.quorummq.control.shard.LeaderBrokerLifecycle");

    /** An application that embeds the broker may use Artemis' client, and so does a bridge. */
    private static final String CLIENT = ARTEMIS + "core.client.";

    /** The product and its libraries. Any other class belongs to a plugin. */
    private static final List<String> OWN = List.of(
            "java.",
            "jdk.",
            "sun.",
            "io.quorummq.",
            "io.netty.",
            "io.micrometer.",
            "org.apache.activemq.",
            "org.apache.qpid.",
            "org.apache.logging.",
            "org.slf4j.");

    /** The code through which the engine calls a plugin or waits for another process. */
    private static final List<String> CALLS_OUT =
            List.of(CLIENT, "io.quorummq.core.plugin.", "io.quorummq.core.thread.Poller");

    private static final List<String> STORAGE =
            List.of("io.quorummq.replication.store.", "io.quorummq.replication.leadership.LogWriter");

    /** Returns the frames, or empty if the thread is idle or does other work. */
    static Optional<StackFrames> inEngine(ThreadInfo thread) {
        var frames = Arrays.asList(thread.getStackTrace());
        for (var index = frames.size() - 1; index >= 0; index--) {
            var frame = frames.get(index);
            if (isIn(frame, ENGINE) && !frame.getClassName().startsWith(CLIENT)) {
                return Optional.of(new StackFrames(frames.subList(0, index + 1)));
            }
        }
        return Optional.empty();
    }

    /** Returns whether a thread runs any code of the product, other than delivering events to a plugin. */
    static boolean isInProduct(ThreadInfo thread) {
        var frames = Arrays.asList(thread.getStackTrace());
        return frames.stream().anyMatch(frame -> isIn(frame, List.of("io.quorummq.", ARTEMIS, "org.apache.ratis.")))
                && frames.stream().noneMatch(frame -> isIn(frame, List.of("io.quorummq.core.plugin.PluginThread")));
    }

    /** Returns the method at which the task entered the engine. */
    String task() {
        var entry = frames.getLast();
        return entry.getClassName() + "." + entry.getMethodName();
    }

    /**
     * Returns whether the thread is in a plugin or waits for another process. A wait for another shard does not count, because
     * that shard may be the one that hangs.
     */
    boolean callsOut() {
        return frames.stream().anyMatch(frame -> !isIn(frame, OWN) || isIn(frame, CALLS_OUT));
    }

    boolean usesStorage() {
        return frames.stream().anyMatch(frame -> isIn(frame, STORAGE));
    }

    private static boolean isIn(StackTraceElement frame, List<String> prefixes) {
        return prefixes.stream().anyMatch(frame.getClassName()::startsWith);
    }
}
