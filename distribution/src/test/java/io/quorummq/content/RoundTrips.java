/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.quorummq.content.Journey.History;
import io.quorummq.model.RestClient;
import io.quorummq.queues.TestNode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets forwarders send each message twice to a queue and once to a topic, on their own shard and on another. A last message
 * to each destination shows when all others have arrived, so a lost message costs no timeout.
 */
@SuppressWarnings("try") // See Link.
final class RoundTrips {
    static final String DUPLICATE_ID = "_AMQ_DUPL_ID";

    // The parts of a delivery that only this check knows.
    static final String ID = "shown-id";
    static final String EXPIRES = "expires";
    static final String INHERITED = "inherited ";

    /** Matches the names of the properties and annotations that tell what the broker has done to a message. */
    static final String MARK = ".*(ORIG[-_](QUEUE|ADDRESS|MESSAGE|ROUTING)|DEAD.LETTER|ACTUAL.EXPIRY).*";

    private static final int READY = 9_000_001;
    private static final int END = 9_000_002;
    private static final int COPY_STEP = 10_000_000;
    private static final int THREADS = 12;
    private static final String TOPIC = "near-topic";
    private static final String FAR_TOPIC = Journey.FAR + "-topic";
    private static final String FAR_QUEUE = Journey.FAR + "-queue";

    private final TestNode node;
    private final RestClient rest;
    private final Findings failures = new Findings();
    private final Map<Party, Link> producers = new EnumMap<>(Party.class);
    private final List<Observer> observers = new ArrayList<>();
    private final Map<Integer, List<String>> confirmed = new ConcurrentHashMap<>();

    private final Map<Integer, Copy> copies = new ConcurrentHashMap<>();
    private final int copiers;

    /** Each message is also copied to a new one, by the given number of protocols. */
    RoundTrips(TestNode node, int copiers) {
        this.copiers = copiers;
        this.node = node;
        rest = HttpParty.restOf(node);
    }

    /** Returns the faults, or an empty string. */
    String run(List<Journey> journeys) throws Exception {
        try {
            createObservers();
            for (var party : Party.PROTOCOLS) {
                producers.put(party, party.connect(node));
            }
            inParallel(observers, observers.size(), Observer::open);
            inParallel(journeys, THREADS, this::travel);
            for (var target :
                    observers.stream().map(Observer::target).distinct().toList()) {
                sendMarker(target, END, 0);
            }
            inParallel(observers, observers.size(), Observer::drain);
        } finally {
            var links = Stream.concat(
                    producers.values().stream(), observers.stream().map(Observer::link));
            inParallel(links.toList(), THREADS, Link::close);
        }
        journeys.forEach(journey -> journey.origins().forEach(origin -> check(journey, origin)));
        copies.forEach(this::checkCopy);
        return failures.list(2);
    }

    private void createObservers() throws Exception {
        for (var name : List.of(TOPIC, FAR_TOPIC, FAR_QUEUE)) {
            create(rest, name);
        }
        observe(Party.QPID, FAR_QUEUE);
        observe(Party.CLASSIC, FAR_TOPIC);
        for (var party : Party.PROTOCOLS) {
            create(rest, queueOf(party));
            observe(party, queueOf(party));
            if (!party.isHttp()) {
                observe(party, TOPIC);
            }
        }
    }

    private void observe(Party party, String target) throws Exception {
        observers.add(new Observer(party, target, party.connect(node), new HashMap<>(), this));
    }

    private static String queueOf(Party observer) {
        return "near-" + observer;
    }

    private void travel(Journey journey) throws Exception {
        journey.createDestinations(rest);
        try (var forwarder = journey.forwarder().connect(node)) {
            if (Party.isTopic(journey.last())) {
                awaitSubscription(forwarder, journey.last());
            }
            for (var origin : journey.origins()) {
                send(origin, journey.first(), journey.message(origin));
            }
            journey.complete(rest);
            var waiting = journey.origins().stream().collect(Collectors.toMap(journey::number, origin -> origin));
            while (!waiting.isEmpty()) {
                var number = ContentExamplesTest.receive(forwarder, journey.last())
                        .get(0)
                        .number();
                if (number != READY) {
                    forward(journey, Objects.requireNonNull(waiting.remove(number), "unexpected " + number), forwarder);
                }
            }
        } catch (Exception | AssertionError e) {
            failures.add("failed", journey.forwarder() + "/" + journey.history(), e.toString());
        }
    }

    private void forward(Journey journey, Party origin, Link forwarder) throws Exception {
        // What a conversion has added matters most when the message returns to its first protocol.
        var other = Party.PROTOCOLS.get((origin.ordinal() + 1 + journey.number(origin) % (Party.PROTOCOLS.size() - 1))
                % Party.PROTOCOLS.size());
        var targets = confirmed.computeIfAbsent(journey.number(origin), any -> new CopyOnWriteArrayList<>());
        for (var target : List.of(queueOf(origin), queueOf(origin), queueOf(other), TOPIC, FAR_QUEUE, FAR_TOPIC)) {
            forwarder.forward(target);
            targets.add(target);
        }
        for (var i = 0; i < copiers && journey.forwarder().isCopied(); i++) {
            var turn = origin.ordinal() + journey.forwarder().ordinal() + i;
            var sender = Party.PROTOCOLS.get(turn % Party.PROTOCOLS.size());
            var number = journey.number(origin) + (i + 1) * COPY_STEP;
            var target = (i + journey.history().ordinal()) % 2 == 0 ? queueOf(origin) : TOPIC;
            var place = "%s>%s+%s@%s/%s".formatted(origin, journey.forwarder(), sender, target, journey.history());
            try {
                send(sender, target, journey.copy(forwarder.shown(), sender, number));
                copies.put(number, new Copy(target, place));
            } catch (Exception e) {
                failures.add("copy rejected", place, e.toString());
            }
        }
        if (journey.forwarder() == Party.CORE_API && journey.history() == History.TOPIC) {
            for (var name : List.of("near-new-", Journey.FAR + "-new-")) {
                forwarder.forward(name + origin);
                await().pollInSameThread()
                        .pollDelay(Duration.ZERO)
                        .ignoreExceptions()
                        .atMost(Link.PATIENCE)
                        .until(() -> rest.count("/queues/" + name + origin) == 1);
            }
        }
    }

    private void checkCopy(int number, Copy copy) {
        for (var observer : observers) {
            var arrived = observer.arrivals().getOrDefault(number, List.of());
            if (arrived.size() != (observer.target().equals(copy.target()) ? 1 : 0)) {
                failures.add(
                        "copy lost or misrouted",
                        copy.place(),
                        arrived.size() + " at " + observer.party() + "@" + observer.target());
            }
        }
    }

    private void awaitSubscription(Link link, String topic) throws Exception {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(Link.PATIENCE)
                .until(() -> {
                    sendMarker(topic, READY, 9);
                    return !link.poll(topic).isEmpty();
                });
    }

    private void check(Journey journey, Party origin) {
        var number = journey.number(origin);
        var keepsDuplicateId = journey.history() == History.DUPLICATE_ID
                && journey.forwarder().repeatsDuplicateId()
                && origin != Party.MQTT
                && !origin.isHttp();
        for (var observer : observers) {
            var sends = confirmed.getOrDefault(number, List.of()).stream()
                    .filter(observer.target()::equals)
                    .count();
            var expected = keepsDuplicateId ? Math.min(sends, 1) : sends;
            var arrived = observer.arrivals().getOrDefault(number, List.of());
            var place = "%s>%s>%s@%s/%s"
                    .formatted(origin, journey.forwarder(), observer.party(), observer.target(), journey.history());
            if (arrived.size() != expected) {
                failures.add(
                        arrived.size() < expected ? "lost" : "repeated", place, arrived.size() + " of " + expected);
            }
            var ids = arrived.stream()
                    .map(arrival -> arrival.text(ID))
                    .filter(id -> id != null && !id.isEmpty())
                    .toList();
            var mayRepeat =
                    journey.forwarder().repeatsId() && !journey.forwarder().seesSubstituteId(origin);
            if (!mayRepeat && ids.stream().distinct().count() < ids.size()) {
                failures.add("same id", place, ids.toString());
            }
            arrived.forEach(arrival -> checkContent(journey, origin, observer.party(), arrival, place));
        }
    }

    private void checkContent(Journey journey, Party origin, Party observer, Content arrival, String place) {
        var body = arrival.body() instanceof ByteBuffer bytes ? new String(bytes.array(), UTF_8) : arrival.body();
        if (!journey.body().equals(body)) {
            failures.add("body", place, Content.show(body));
        }
        var hasGroup = journey.history() == History.GROUP
                && !List.of(origin, journey.forwarder(), observer).contains(Party.MQTT);
        if (hasGroup && !Journey.GROUP.equals(arrival.text("group-id"))) {
            failures.add("group", place, arrival.toString());
        }
        var expires = journey.history() == History.EXPIRY && journey.forwarder().repeatsExpiry();
        if (arrival.parts().get(EXPIRES) instanceof Boolean shown && shown != expires) {
            failures.add(expires ? "expiry is missing" : "expires", place, "");
        }
        var inherited = arrival.parts().keySet().stream()
                .filter(part -> part.startsWith(INHERITED) || part.matches(MARK))
                .toList();
        if (!inherited.isEmpty()) {
            failures.add("has the history of the old message", place, inherited.toString());
        }
    }

    static void create(RestClient rest, String name) throws Exception {
        var isTopic = Party.isTopic(name);
        rest.call("PUT", (isTopic ? "/topics/" : "/queues/") + name, Map.of("maxMessageBytes", 1 << 20));
    }

    static void subscribe(RestClient rest, String topic, String queue) throws Exception {
        rest.call("PUT", "/topics/" + topic + "/subscriptions/all", Map.of("protocol", "queue", "endpoint", queue));
    }

    static Content numbered(int number, String body, int priority) {
        return new Content()
                .withBody(ByteBuffer.wrap(body.getBytes(UTF_8)))
                .put("durable", true)
                .put("priority", priority)
                .put(Content.PROPERTY + Content.NUMBER, "#" + number);
    }

    private void sendMarker(String name, int number, int priority) throws Exception {
        send(Party.QPID, name, ContentExamplesTest.of(Wire.AMQP, numbered(number, "x", priority)));
    }

    private void send(Party origin, String name, Specimen message) throws Exception {
        var producer = producers.get(origin);
        synchronized (producer) {
            producer.send(name, message);
        }
    }

    private static <T> void inParallel(Collection<T> items, int threads, Task<T> task) throws Exception {
        var executor = Executors.newFixedThreadPool(threads);
        try {
            var calls = items.stream().<Callable<Boolean>>map(item -> () -> {
                task.run(item);
                return true;
            });
            for (var result : executor.invokeAll(calls.toList())) {
                result.get();
            }
        } finally {
            executor.shutdownNow();
        }
    }

    private record Copy(String target, String place) {}

    private interface Task<T> {
        void run(T item) throws Exception;
    }

    /** Receives all that is forwarded to one destination. */
    private record Observer(
            Party party, String target, Link link, Map<Integer, List<Content>> arrivals, RoundTrips trips) {
        void open() throws Exception {
            if (Party.isTopic(target)) {
                trips.awaitSubscription(link, target);
            } else {
                link.poll(target); // Subscribes before a misrouted message can create a topic of this name.
            }
        }

        void drain() {
            try {
                while (!arrivals.containsKey(END)) {
                    var arrival = ContentExamplesTest.receive(link, target).get(0);
                    arrivals.computeIfAbsent(arrival.number(), any -> new ArrayList<>())
                            .add(arrival);
                }
            } catch (RuntimeException | AssertionError e) {
                trips.failures.add("failed", party + "@" + target, e.toString());
            }
        }
    }
}
