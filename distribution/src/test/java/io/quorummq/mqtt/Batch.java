/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import io.quorummq.mqtt.Broker.Interruption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongPredicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Scenarios that run side by side and share the broker's interruptions, which are expensive. */
record Batch(List<Scenario> scenarios, List<Interruption> interruptions) {
    /** The number makes the names of the scenarios unique. */
    static Batch generate(long seed, int number, int size, AddressSetting setting, List<Interruption> interruptions) {
        var seeds = new Random(seed * 1_000_003 + number);
        var scenarios = new ArrayList<Scenario>();
        for (var i = 0; i < size; i++) {
            var generator =
                    new ScenarioGenerator(new Random(seeds.nextLong()), "s" + number + "x" + i, setting, i == 0);
            scenarios.add(generator.generate(interruptions.size()));
        }
        return new Batch(scenarios, interruptions);
    }

    /** Returns the history of each scenario. */
    List<History> runOn(Broker broker) throws Exception {

        var threads = Executors.newCachedThreadPool();
        try (var network = new Network()) {
            var runs = scenarios.stream()
                    .map(scenario -> new ScenarioRun(scenario, broker, network))
                    .toList();
            all(threads, runs, run -> run.runPhase(0));
            for (var i = 0; i < interruptions.size(); i++) {
                var kind = interruptions.get(i);
                var phase = i + 1;
                all(threads, runs, run -> run.prepareFor(kind));
                broker.interrupt(kind);
                all(threads, runs, run -> run.runPhase(phase));
            }
            checkStored(broker, runs, messages -> messages > 0, "Messages remain stored after all were received");
            all(threads, runs, ScenarioRun::endSessions);
            checkStored(broker, runs, messages -> true, "A queue remains after its sessions have ended");
            return runs.stream().map(run -> run.history).toList();
        } finally {
            threads.shutdownNow();
        }
    }

    private static void all(ExecutorService threads, List<ScenarioRun> runs, Action action) throws Exception {
        var tasks = runs.stream().<Callable<Boolean>>map(run -> () -> {
            action.apply(run);
            return true;
        });
        for (var result : threads.invokeAll(tasks.toList())) {
            result.get();
        }
    }

    private static void checkStored(Broker broker, List<ScenarioRun> runs, LongPredicate isLeft, String rule)
            throws Exception {
        try {
            Awaitility.await()
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(300))
                    .dontCatchUncaughtExceptions()
                    .atMost(broker.patience(List.of()))
                    .until(() -> {
                        for (var run : runs) {
                            run.catchUp();
                        }
                        var stored = broker.stored();
                        return runs.stream()
                                .allMatch(run -> left(run, stored, isLeft).isEmpty());
                    });
        } catch (ConditionTimeoutException e) {
            var stored = broker.stored();
            for (var run : runs) {
                left(run, stored, isLeft).forEach(queue -> run.history.add(new Deviation(rule, queue)));
            }
        }
    }

    private static List<String> left(ScenarioRun run, Map<String, Long> stored, LongPredicate isLeft) {
        return stored.entrySet().stream()
                .filter(queue -> !run.history.isAborted() && queue.getKey().startsWith(run.scenario.name() + "-"))
                .filter(queue -> isLeft.test(queue.getValue()))
                .map(String::valueOf)
                .toList();
    }

    private interface Action {
        void apply(ScenarioRun run) throws InterruptedException;
    }
}
