/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static org.awaitility.Awaitility.await;

import io.quorummq.content.Route.Step;
import io.quorummq.model.Client.RejectedException;
import io.quorummq.upgrade.ReleaseFixtures;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends batches of generated messages and, after a restart of the node, receives every message over every protocol. */
@SuppressWarnings("try") // See Link.
final class SearchRound {
    static final String PROPERTY = "quorummq.test.content.";

    private static final Logger LOG = LoggerFactory.getLogger(SearchRound.class);
    private static final Duration SILENCE_MAX =
            Duration.ofSeconds(Long.getLong(PROPERTY + "patience-seconds", Link.PATIENCE.toSeconds()));
    private static final int CONNECTIONS_MAX = 4;

    /** The wait for something whose absence is no failure. */
    private static final Duration BRIEFLY = Duration.ofSeconds(5);

    private final @Nullable ReleaseFixtures release;
    private final List<List<Specimen>> batches;
    private final Map<Route, Set<Integer>> confirmed;
    private final List<Route> routes;
    private final Findings failures = new Findings();
    private final Findings rejections = new Findings();

    /** Creates a round whose messages the given release stores, or the current build if that is null. */
    SearchRound(RoundMessages messages, @Nullable ReleaseFixtures release) {
        this.release = release;
        batches = messages.batches();
        confirmed = messages.confirmed();
        routes = messages.routes();
    }

    /** Returns the report of all failures as batch/message/receiver, or an empty string. */
    String failures() {
        LOG.info(
                "The round has {} confirmed sends. Rejected: {}",
                confirmed.values().stream().mapToInt(Set::size).sum(),
                rejections.list(0));
        return failures.list(2);
    }

    void store(SearchNode node) throws InterruptedException {
        node.split();
        inParallel(
                "sending",
                routes.stream().filter(route -> route.receiver() == Wire.AMQP),
                route -> () -> send(node, route.batch()));
        // Half of the dead letters are copies of received messages, and the others of messages that were loaded.
        inParallel(
                "dead-lettering",
                routes.stream().filter(route -> route.has(Step.DEAD_LETTER)),
                route -> () -> rejectHalf(node, route));
        for (var sender : Wire.SENDERS) {
            var outcomes = routes.stream()
                    .flatMap(route -> batches.get(route.batch()).stream()
                            .filter(message -> message.sender() == sender)
                            .map(message -> confirmed
                                    .get(route)
                                    .contains(message.content().number())))
                    .toList();
            if (Collections.frequency(outcomes, true) < outcomes.size() / 3) {
                failures.add("most messages are rejected", sender.name(), rejections.list(1));
            }
        }
    }

    void receive(SearchNode node) throws InterruptedException {
        inParallel("receiving", routes.stream(), route -> () -> receive(node, route));
    }

    private void send(SearchNode node, int batch) throws Exception {
        var targets = routes.stream().filter(route -> route.batch() == batch).toList();
        var links = new HashMap<String, Link>();
        try {
            for (var message : batches.get(batch)) {
                node.aliveCheck().run();
                var key = message.sender() + " " + message.isCompressed();
                if (!links.containsKey(key)) {
                    links.put(key, node.connect(message.sender(), message.isCompressed()));
                }
                var number = message.content().number();
                try {
                    for (var route : targets) {
                        links.get(key).send(route.first(), message);
                        confirmed.get(route).add(number);
                    }
                } catch (RejectedException e) {
                    rejections.add(
                            message.sender() + ": "
                                    + Content.show(e.getMessage()).replaceAll("\\d+", "N"),
                            batch + "/" + number,
                            message.toString());
                    close(links.remove(key));
                } catch (Exception e) {
                    (release == null ? failures : rejections)
                            .add(
                                    message.sender() + ": neither confirmed nor rejected",
                                    batch + "/" + number,
                                    e + " " + message);
                    close(links.remove(key));
                }
            }
        } finally {
            links.values().forEach(SearchRound::close);
        }
    }

    private static void close(Link producer) {
        try {
            producer.close();
        } catch (Exception e) {
            LOG.debug("The node has already closed the connection", e);
        }
    }

    private void rejectHalf(SearchNode node, Route route) throws Exception {
        try (var link = (AmqpLink) node.connect(Wire.AMQP, false)) {
            var left = confirmed.get(route).size() / 2;
            for (var end = Instant.now().plus(BRIEFLY);
                    left > 0 && Instant.now().isBefore(end); ) {
                left -= link.reject(route.rejecting()) ? 1 : 0;
            }
        }
    }

    private void receive(SearchNode node, Route route) throws Exception {
        // This also waits for the shards to serve.
        node.count(route.first());
        node.count(route.last());
        if (release == null && route.batch() % 2 == 1) {
            exportAndImport(node, route);
        }
        var missing = new TreeSet<>(confirmed.get(route));
        for (var connection = 1; ; connection++) {
            var mayRepeat = connection > 1;
            try {
                drain(
                        node,
                        route,
                        missing,
                        delivery -> attempt(
                                "the comparison fails",
                                route + " " + delivery.number(),
                                () -> check(route, delivery, missing, mayRepeat)));
                break;
            } catch (Exception | AssertionError e) {
                // A node closes a connection if its other shard stalls. A message that closes it does so each time.
                if (!route.has(Step.OUTBOX) || connection == CONNECTIONS_MAX) {
                    throw e;
                }
                LOG.warn("The consumer of {} has failed and connects again", route, e);
            }
        }
        var dead = node.count(route.unconvertible());
        var state = "queues: %d to reject, %d to receive, %d unconvertible"
                .formatted(node.count(route.rejecting()), node.count(route.last()), dead);
        for (var number : missing) {
            if (dead < missing.size()) {
                fail("not delivered", route, number, state);
            } else if (route.receiver() == Wire.AMQP
                    || !batches.get(route.batch()).get(number).isNearLimit()) {
                fail("not converted", route, number, state);
            }
        }
        if (dead > missing.size() || (missing.isEmpty() && node.count(route.last()) > 0)) {
            failures.add("messages are left over", route.toString(), state);
        }
    }

    /** Replaces the messages of the route with those that an import restores. */
    private void exportAndImport(SearchNode node, Route route) throws Exception {
        var queues = Stream.of(route.rejecting(), route.last()).distinct().toList();
        await().pollInSameThread()
                .atMost(SILENCE_MAX)
                .until(() -> node.count(route.last()) + (queues.size() > 1 ? node.count(route.rejecting()) : 0)
                        == confirmed.get(route).size());
        for (var queue : queues) {
            var file = node.home().resolveSibling(queue + ".jsonl");
            node.run("queue", "export", queue, file.toString(), "--state=all");
            node.run("queue", "purge", queue, "--yes");
            node.run("queue", "import", queue, file.toString());
            Files.delete(file);
        }
    }

    /** Receives until every confirmed message is accounted for and the queue is empty, or nothing happens for minutes. */
    private static void drain(SearchNode node, Route route, Set<Integer> missing, Consumer<Content> check)
            throws Exception {
        try (var link = node.connect(route.receiver(), false);
                var rejecter = route.has(Step.DEAD_LETTER) ? (AmqpLink) node.connect(Wire.AMQP, false) : null) {
            for (var progress = Instant.now(); Instant.now().isBefore(progress.plus(SILENCE_MAX)); ) {
                var deliveries = link.poll(route.last());
                deliveries.forEach(check);
                if (!deliveries.isEmpty()) {
                    progress = Instant.now();
                } else if (node.count(route.unconvertible()) >= missing.size() && node.count(route.last()) == 0) {
                    break;
                }
                while (deliveries.isEmpty() && rejecter != null && rejecter.reject(route.rejecting())) {
                    progress = Instant.now();
                }
            }
        }
    }

    private void check(Route route, Content delivery, Set<Integer> missing, boolean mayRepeat) {
        var number = delivery.number();
        if (release != null && !confirmed.get(route).contains(number)) {
            return;
        }
        if (!missing.remove(number) && !(mayRepeat && confirmed.get(route).contains(number))) {
            fail(
                    confirmed.get(route).contains(number) ? "delivered twice" : "delivered although rejected",
                    route,
                    number,
                    delivery.toString());
            return;
        }
        var message = batches.get(route.batch()).get(number);
        for (var name : new Oracle(message, route).differences(delivery)) {
            var sent = message.content().parts().get(name);
            if (ReleaseFaults.change(release, name, sent)) {
                continue;
            }
            fail(
                    "%s (%s) differs".formatted(name.split(" ", 2)[0], Content.typeOf(sent)),
                    route,
                    number,
                    message.content().difference(name, delivery));
        }
    }

    private void fail(String kind, Route route, int number, String detail) {
        var message = batches.get(route.batch()).get(number);
        failures.add(
                "from " + message.sender() + ": " + kind,
                route.batch() + "/" + number + "/" + route.receiver(),
                route.steps() + " " + detail + "\n      message " + message);
    }

    private void inParallel(String phase, Stream<Route> chosen, Function<Route, Work> work)
            throws InterruptedException {
        LOG.info("The round is {}", phase);

        var threads = chosen.map(route -> new Thread(
                        null,
                        () -> attempt(phase + " fails", route.toString(), work.apply(route)),
                        route.last(),
                        RoundMessages.STACK_BYTES))
                .toList();
        threads.forEach(Thread::start);
        for (var thread : threads) {
            thread.join();
        }
    }

    void attempt(String kind, String place, Work work) {
        try {
            work.run();
        } catch (Exception | Error e) {
            LOG.error("{}: {}", place, kind, e);
            failures.add(kind, place, e.toString());
        }
    }

    interface Work {
        void run() throws Exception;
    }
}
