/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs all cases of the test matrix on one node. It sends the messages, performs the actions, restarts the node, and
 * then checks the messages that clients receive.
 */
final class TableRun {
    private static final Logger LOG = LoggerFactory.getLogger(TableRun.class);
    private static final int THREADS = 24;

    private final List<Cell> cells;
    /** For each case, whether the clients' messages were confirmed as stored. */
    private final Map<Cell, Boolean> stored = new ConcurrentHashMap<>();

    private final Findings findings = new Findings();

    TableRun(List<Cell> cells) {
        this.cells = cells;
    }

    /** Runs all cases and returns the mismatches. */
    List<String> in(Path directory) throws Exception {
        try (var node = new TestNode(directory, new TableConfiguration(cells)::addTo)) {
            try (var clients = Clients.of(node)) {
                forEach("prepare", TableRun::isOld, cell -> prepare(clients, cell));
            }
            node.restartAfter(Duration.ofDays(10));
            var before = Clients.of(node);
            var operators = ThreadLocal.withInitial(() -> new Operator(node, before.cmq()));
            forEach("act", cell -> true, cell -> act(operators.get(), before, cell));
            operators
                    .get()
                    .perform(
                            ActionTable.OF_THE_NODE, directory.resolve("backup").toString());
            node.restartAfter(Duration.ofHours(1));
            before.close();
            try (var after = Clients.of(node)) {
                forEach("count", cell -> true, cell -> count(after, cell));
                for (var queue : List.of("DLQ", "ExpiryQueue")) {
                    findings.compare(queue, List.of(), Received.all(after, Origin.CORE, queue, 0));
                }
            }
        }
        return findings.all();
    }

    private static boolean isOld(Cell cell) {
        return cell.state() == MessageState.TEN_DAYS_OLD;
    }

    private static MessageState.Held prepare(Clients clients, Cell cell) throws Exception {
        cell.origin().make(clients, cell.queue());
        return cell.state().sendAndHold(clients, cell);
    }

    private void act(Operator operator, Clients clients, Cell cell) throws Exception {
        var held = isOld(cell) ? MessageState.Held.UNTIL_THE_NODE_STOPS : prepare(clients, cell);
        for (var namesakes : Namesakes.of(cell).toList()) {
            namesakes.make(clients);
        }
        operator.perform(cell.action(), cell.queue());
        stored.put(cell, held.end());
    }

    private void count(Clients clients, Cell cell) throws Exception {
        if (!stored.containsKey(cell)) {
            return; // The failure of this case has already been recorded.
        }
        var left = cell.left(stored.getOrDefault(cell, false));
        if (cell.isDeleted() && left.isEmpty()) {
            if (clients.exists(cell.queue())) {
                findings.add(cell + ": is there");
            }
        } else {
            var received = Received.all(clients, cell.origin(), cell.queue(), left.size());
            findings.compare(cell.toString(), left, received);
            findings.compareAttempts(cell.toString(), received, cell.state()::attemptsMax);
        }
        if (cell.action().hasDeadLetters()) {
            var dead = cell.action().effect().dead(cell.state(), cell.sent());
            findings.compare(
                    cell + ", dead letters",
                    dead,
                    Received.all(clients, Origin.CMQ, Action.deadLetterQueue(cell.queue()), dead.size()));
        }
        for (var namesakes : Namesakes.of(cell).toList()) {
            namesakes.check(clients, findings);
        }
    }

    private void forEach(String what, Predicate<Cell> isMeant, Task task) throws InterruptedException {
        var begun = System.nanoTime();
        var tasks = new ArrayList<Callable<Boolean>>();
        cells.stream()
                .filter(isMeant)
                .forEach(cell -> tasks.add(() -> {
                    try {
                        task.run(cell);
                        return true;
                    } catch (Exception | AssertionError e) {
                        findings.add(cell + ": " + what + ": " + e);
                        return false;
                    }
                }));
        var threads = Executors.newFixedThreadPool(THREADS);
        try {
            threads.invokeAll(tasks);
        } finally {
            threads.shutdownNow();
        }
        LOG.info("{}: {} cases in {} ms", what, tasks.size(), (System.nanoTime() - begun) / 1_000_000);
    }

    /** One step of one case. */
    private interface Task {
        void run(Cell cell) throws Exception;
    }
}
