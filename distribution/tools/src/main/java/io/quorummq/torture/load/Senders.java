/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.endpoints.Access;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Starts the load's producers of all kinds. */
final class Senders {
    private static final int TWO_PHASE_SENDERS = 3;

    private final Clients clients;
    private final Names names;
    private final LoadSettings settings;
    private final Pace pace;
    private final Witness witness;
    private final RandomGenerator random;
    private final Supplier<Workers> newWorkers;
    private final Workers regulars;
    private final HalfCounts halves = new HalfCounts();

    Senders(
            Clients clients,
            Names names,
            LoadSettings settings,
            Pace pace,
            Witness witness,
            RandomGenerator random,
            Supplier<Workers> newWorkers) {
        this.clients = clients;
        this.names = names;
        this.settings = settings;
        this.pace = pace;
        this.witness = witness;
        this.random = random;
        this.newWorkers = newWorkers;
        this.regulars = newWorkers.get();
    }

    /** Returns the permanent producers, excluding those that a fault starts temporarily. */
    Workers regulars() {
        return regulars;
    }

    HalfCounts halves() {
        return halves;
    }

    /** Starts the producers for all queues. */
    void start(boolean hasHalfMessages) {
        if (hasHalfMessages) {
            var name = "half." + names.run();
            var length = settings.bodyLength();
            regulars.start(
                    name, new HalfSender(name, clients.caller(), length, pace, regulars, witness, random(), halves));
        }
        var delayed = new Mix(0, 20, 0, false, 8, settings.delaySecondsMin(), settings.delaySecondsMax());
        for (var protocol : Protocol.values()) {
            for (int n = 1; n <= settings.sendersPerProtocol(); n++) {
                send(protocol, Queues.SHARED, n, protocol == Protocol.HTTP ? Mix.SHARED_BY_HTTP : Mix.SHARED_BY_JMS);
            }
            send(protocol, Queues.ORDERED, 1, Mix.IN_ORDER);
            for (int n = 1; n <= settings.delayedPerProtocol(); n++) {
                send(protocol, Queues.LATER, n, delayed);
            }
        }
        send(Protocol.HTTP, Queues.LEASED, 1, Mix.SINGLE);
    }

    /** Starts the topic's publishers, if the load uses the topic. Its subscriptions must already exist. */
    void publish() {
        if (settings.outlets() == Outlets.TOPIC) {
            for (int team = 0; team < settings.publishersPerKind(); team++) {
                publish(team, Mix.PUBLISHED_IN_BULK_BY_HTTP, Mix.PUBLISHED_IN_BULK);
            }
        } else if (settings.outlets() == Outlets.ALL) {
            publish(0, Mix.PUBLISHED_BY_HTTP, Mix.SHARED_BY_JMS);
        }
    }

    private void publish(int team, Mix byHttp, Mix byJms) {
        publish(Protocol.HTTP, 2 * team + 1, byHttp);
        publish(Protocol.HTTP, 2 * team + 2, byHttp, "blue", "red");
        publish(Protocol.CORE, team + 1, byJms, "red");
        publish(Protocol.AMQP, team + 1, byJms, "blue");
        publish(Protocol.OPENWIRE, team + 1, byJms, "green");
    }

    private void publish(Protocol protocol, int number, Mix mix, String... tags) {
        send(protocol, Outlet.topic(Topic.NAME, List.of(tags)), number, mix);
    }

    private void send(Protocol protocol, String queue, int number, Mix mix) {
        send(protocol, Outlet.queue(queue), number, mix);
    }

    private void send(Protocol protocol, Outlet outlet, int number, Mix mix) {
        var name = names.client(protocol, outlet.name(), "s", number);
        var client = clients.sending(protocol, outlet);
        regulars.start(
                name,
                new Sender(name, protocol, client, mix, settings.bodyLength(), pace, regulars, witness, random()));
    }

    Guests repeatSends() throws Exception {
        var guests = new Guests(newWorkers.get());
        for (var protocol : Protocol.values()) {
            repeatSends(
                    guests, protocol, protocol.label(), () -> clients.sending(protocol, Outlet.queue(Queues.SHARED)));
        }
        repeatSends(guests, Protocol.CORE, "api", () -> clients.sendingByCoreApi(Queues.SHARED));
        return guests;
    }

    private void repeatSends(Guests guests, Protocol protocol, String kind, Callable<SendingClient> maker)
            throws Exception {
        var name = kind + ".r" + guests.number() + "." + names.run();
        var client = new ImpatientClient(List.of(maker.call(), maker.call()), guests);
        guests.start(
                name,
                workers -> new Sender(
                        name, protocol, client, Mix.ONCE, settings.bodyLength(), pace, workers, witness, random()));
    }

    Guests commitInTwoPhases(Access access) {
        var guests = new Guests(newWorkers.get());
        for (var n = 1; n <= TWO_PHASE_SENDERS; n++) {
            var name = "xa" + n + ".r" + guests.number() + "." + names.run();
            var links = List.of(new XaLink(access), new XaLink(access));
            guests.start(
                    name,
                    workers -> new TwoPhaseSender(
                            name,
                            links,
                            Queues.SHARED,
                            settings.bodyLength(),
                            pace,
                            workers,
                            witness,
                            random(),
                            guests));
        }
        return guests;
    }

    private RandomGenerator random() {
        return new SplittableRandom(random.nextLong());
    }
}
