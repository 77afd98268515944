/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.torture.fault.Fault;
import io.quorummq.torture.load.Outlets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * What one run does.
 *
 * @param directory where the cluster of the run is made; nothing is there yet
 * @param seed decides of the faults' order and of all that they draw
 * @param faults those that strike, each once in every round
 * @param time no fault begins after this time; zero for as many rounds as named
 * @param rounds how often each fault strikes, where no time is named
 * @param pairs whether every third time two faults strike together
 * @param messagesPerSecond what is sent over all protocols together
 * @param outlets what is sent to
 * @param bodyLength of each message, in bytes
 * @param heap of each node, as {@code -Xmx} takes it
 * @param usesOptimizingCompiler whether the nodes run with the optimizing JIT compiler, as in production
 * @param electionTimeoutMillis after which a silent leader is replaced
 */
record TortureSettings(
        Path directory,
        long seed,
        List<Fault> faults,
        Duration time,
        int rounds,
        boolean pairs,
        int messagesPerSecond,
        Outlets outlets,
        int bodyLength,
        String heap,
        boolean usesOptimizingCompiler,
        int electionTimeoutMillis) {
    TortureSettings {
        faults = List.copyOf(faults);
    }
}
