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
final class MatrixRunner {
    private static final Logger LOG = LoggerFactory.getLogger(MatrixRunner.class);
    private static final int THREADS = 24;

    private final List<MatrixCase> cells;
    /** For each case, whether the clients' messages were confirmed as stored. */
    private final Map<MatrixCase, Boolean> stored = new ConcurrentHashMap<>();

    private final MismatchCollector findings = new MismatchCollector();

    MatrixRunner(List<MatrixCase> cells) {
        this.cells = cells;
    }

    /** Runs all cases and returns the mismatches. */
    List<String> runIn(Path directory) throws Exception {
        try (var node = new TestNode(directory, new MatrixConfiguration(cells)::addTo)) {
            try (var clients = MatrixClients.of(node)) {
                forEach("prepare", MatrixRunner::isOld, cell -> prepare(clients, cell));
            }
            node.restartAfter(Duration.ofDays(10));
            var before = MatrixClients.of(node);
            var operators = ThreadLocal.withInitial(() -> new SimulatedOperator(node, before.cmq()));
            forEach("act", cell -> true, cell -> act(operators.get(), before, cell));
            operators
                    .get()
                    .perform(
                            ActionMatrix.OF_THE_NODE,
                            directory.resolve("backup").toString());
            node.restartAfter(Duration.ofHours(1));
            before.close();
            try (var after = MatrixClients.of(node)) {
                forEach("count", cell -> true, cell -> verify(after, cell));
                for (var queue : List.of("DLQ", "ExpiryQueue")) {
                    findings.compare(queue, List.of(), MatrixDelivery.all(after, QueueOrigin.CORE, queue, 0));
                }
            }
        }
        return findings.all();
    }

    private static boolean isOld(MatrixCase cell) {
        return cell.state() == MessageState.TEN_DAYS_OLD;
    }

    private static MessageState.HeldMessages prepare(MatrixClients clients, MatrixCase cell) throws Exception {
        cell.origin().create(clients, cell.queue());
        return cell.state().sendAndHold(clients, cell);
    }

    private void act(SimulatedOperator operator, MatrixClients clients, MatrixCase cell) throws Exception {
        var held = isOld(cell) ? MessageState.HeldMessages.UNTIL_THE_NODE_STOPS : prepare(clients, cell);
        for (var namesakes : SimilarlyNamedDestinations.of(cell).toList()) {
            namesakes.create(clients);
        }
        cell.sibling()
                .ifPresent(sibling -> cell.sent()
                        .forEach(text -> clients.cmq()
                                .sendMessage(sibling, text, cell.state().delay())
                                .join()));
        operator.perform(cell.action(), cell.queue());
        stored.put(cell, held.end());
    }

    private void verify(MatrixClients clients, MatrixCase cell) throws Exception {
        if (!stored.containsKey(cell)) {
            return; // The failure of this case has already been recorded.
        }
        var left = cell.expectedRemaining(stored.getOrDefault(cell, false));
        if (cell.isDeleted() && left.isEmpty()) {
            if (clients.exists(cell.queue())) {
                findings.add(cell + ": is there");
            }
        } else {
            var received = MatrixDelivery.all(clients, cell.origin(), cell.queue(), left.size());
            findings.compare(cell.toString(), left, received);
            // JMS shows the redelivered flag as a second delivery.
            var shownMin = cell.state() == MessageState.FETCHED_AHEAD && cell.origin() != QueueOrigin.CMQ ? 2 : 1;
            findings.compareAttempts(
                    cell.toString(),
                    received,
                    index -> Math.max(shownMin, cell.state().attemptsMax(index)));
        }
        if (cell.sibling().isPresent()) {
            findings.compare(
                    cell + ", sibling",
                    cell.sent(),
                    MatrixDelivery.all(
                            clients,
                            cell.origin(),
                            cell.sibling().get(),
                            cell.sent().size()));
        }
        if (cell.action().hasDeadLetters()) {
            var dead = cell.action().effect().expectedDeadLetters(cell.state(), cell.sent());
            findings.compare(
                    cell + ", dead letters",
                    dead,
                    MatrixDelivery.all(
                            clients, QueueOrigin.CMQ, MatrixAction.deadLetterQueue(cell.queue()), dead.size()));
        }
        for (var namesakes : SimilarlyNamedDestinations.of(cell).toList()) {
            namesakes.check(clients, findings);
        }
    }

    private void forEach(String what, Predicate<MatrixCase> isMeant, CaseStep task) throws InterruptedException {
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
    private interface CaseStep {
        void run(MatrixCase cell) throws Exception;
    }
}
