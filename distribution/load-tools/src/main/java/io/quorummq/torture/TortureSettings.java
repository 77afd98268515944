/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.torture.fault.Fault;
import io.quorummq.torture.load.LoadDestinationKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The settings of one run of the fault-injection test ({@code quorummq torture}).
 *
 * @param directory the directory in which the cluster is created; it does not exist yet
 * @param seed determines the order of the faults and all their random choices
 * @param faults the faults to inject, each once per round
 * @param time no fault is started after this time; zero to run the given number of rounds instead
 * @param rounds how often each fault is injected, if no time is given
 * @param pairs whether every third injection combines two faults
 * @param messagesPerSecond the total send rate across all protocols
 * @param outlets the kinds of destinations to send to
 * @param bodyLength the size of each message, in bytes
 * @param heap the heap size of each node, in the format of {@code -Xmx}
 * @param usesOptimizingCompiler whether the nodes run with the optimizing JIT compiler, as in production
 * @param electionTimeoutMillis the time after which an unresponsive leader is replaced
 */
record TortureSettings(
        Path directory,
        long seed,
        List<Fault> faults,
        Duration time,
        int rounds,
        boolean pairs,
        int messagesPerSecond,
        LoadDestinationKind outlets,
        int bodyLength,
        String heap,
        boolean usesOptimizingCompiler,
        int electionTimeoutMillis) {
    TortureSettings {
        faults = List.copyOf(faults);
    }
}
