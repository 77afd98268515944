/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.endpoints.RandomNodes;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Starts all kinds of producers for the fault-injection test. */
final class LoadProducerLauncher {
    private static final int TWO_PHASE_SENDERS = 3;

    private final LoadClientFactory clients;
    private final LoadClientNames names;
    private final LoadSettings settings;
    private final SendPacer pace;
    private final LoadRecorders witness;
    private final RandomGenerator random;
    private final Supplier<LoadWorkerGroup> newWorkers;
    private final LoadWorkerGroup regulars;
    private final HalfMessageCounts halfMessages = new HalfMessageCounts();
    private final Map<String, MessageMover> movers = new ConcurrentSkipListMap<>();

    LoadProducerLauncher(
            LoadClientFactory clients,
            LoadClientNames names,
            LoadSettings settings,
            SendPacer pace,
            LoadRecorders witness,
            RandomGenerator random,
            Supplier<LoadWorkerGroup> newWorkers) {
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
    LoadWorkerGroup permanentWorkers() {
        return regulars;
    }

    HalfMessageCounts halfMessageCounts() {
        return halfMessages;
    }

    /** Starts the producers for all queues. */
    void start() {
        var name = "half." + names.run();
        var length = settings.bodyLength();
        regulars.start(
                name,
                new HalfMessageSender(name, clients.caller(), length, pace, regulars, witness, random(), halfMessages));
        var delayed = new SendMix(0, 20, 0, false, 8, settings.delaySecondsMin(), settings.delaySecondsMax());
        for (var protocol : LoadProtocol.values()) {
            for (int n = 1; n <= settings.sendersPerProtocol(); n++) {
                send(
                        protocol,
                        LoadQueues.SHARED,
                        n,
                        protocol == LoadProtocol.HTTP ? SendMix.SHARED_BY_HTTP : SendMix.SHARED_BY_JMS);
            }
            send(protocol, LoadQueues.ORDERED, 1, SendMix.IN_ORDER);
            for (int n = 1; n <= settings.delayedPerProtocol(); n++) {
                send(protocol, LoadQueues.LATER, n, delayed);
            }
        }
        send(LoadProtocol.HTTP, LoadQueues.LEASED, 1, SendMix.SINGLE);
    }

    /**
     * Starts the movers of a spread tenant. None uses OpenWire, because its library can commit a transaction's sends without
     * its acknowledgments after a failover.
     */
    void startMovers(Lock xaLock) {
        var xa = clients.sendingInTwoPhases(LoadQueues.LATER, clients.nodes());
        startMover("core", clients.moving(LoadProtocol.CORE, LoadQueues.LATER), new ReentrantLock());
        startMover("amqp", clients.moving(LoadProtocol.AMQP, LoadQueues.SHARED), new ReentrantLock());
        startMover("xa", new MoverTransactions.TwoPhase("mover." + names.run(), xa), xaLock);
    }

    private void startMover(String kind, MoverTransactions transactions, Lock lock) {
        var name = kind + ".mover." + names.run();
        var mover = new MessageMover(name, transactions, lock, clients.tenant(), regulars, witness);
        movers.put(kind, mover);
        regulars.start(name, mover);
    }

    /** Describes how many messages each mover has moved. */
    List<String> moverCounts() {
        return movers.entrySet().stream()
                .map(mover -> mover.getKey() + " " + mover.getValue().moved())
                .toList();
    }

    /** Starts the topic's publishers, if the load uses the topic. Its subscriptions must already exist. */
    void publish() {
        if (settings.outlets() == LoadDestinationKind.TOPIC) {
            for (int team = 0; team < settings.publishersPerKind(); team++) {
                publish(team, SendMix.PUBLISHED_IN_BULK_BY_HTTP, SendMix.PUBLISHED_IN_BULK);
            }
        } else if (settings.outlets() == LoadDestinationKind.ALL) {
            publish(0, SendMix.PUBLISHED_BY_HTTP, SendMix.SHARED_BY_JMS);
        }
    }

    private void publish(int team, SendMix byHttp, SendMix byJms) {
        publish(LoadProtocol.HTTP, 2 * team + 1, byHttp);
        publish(LoadProtocol.HTTP, 2 * team + 2, byHttp, "blue", "red");
        publish(LoadProtocol.CORE, team + 1, byJms, "red");
        publish(LoadProtocol.AMQP, team + 1, byJms, "blue");
        publish(LoadProtocol.OPENWIRE, team + 1, byJms, "green");
    }

    private void publish(LoadProtocol protocol, int number, SendMix mix, String... tags) {
        send(protocol, LoadDestination.topic(LoadTopic.NAME, List.of(tags)), number, mix);
    }

    private void send(LoadProtocol protocol, String queue, int number, SendMix mix) {
        send(protocol, LoadDestination.queue(queue), number, mix);
    }

    private void send(LoadProtocol protocol, LoadDestination outlet, int number, SendMix mix) {
        var name = names.client(protocol, outlet.name(), "s", number);
        var client = clients.sending(protocol, outlet, clients.nodes());
        regulars.start(
                name,
                new LoadProducer(
                        name, protocol, client, mix, settings.bodyLength(), pace, regulars, witness, random()));
    }

    TemporaryClientGroup repeatSends(RandomNodes through) throws Exception {
        var guests = new TemporaryClientGroup(newWorkers.get());
        for (var protocol : LoadProtocol.values()) {
            repeatSends(
                    guests,
                    protocol,
                    protocol.label(),
                    () -> clients.sending(protocol, LoadDestination.queue(LoadQueues.SHARED), through));
        }
        repeatSends(guests, LoadProtocol.CORE, "api", () -> clients.sendingByCoreApi(LoadQueues.SHARED, through));
        return guests;
    }

    private void repeatSends(
            TemporaryClientGroup guests, LoadProtocol protocol, String kind, Callable<SendingClient> maker)
            throws Exception {
        var name = kind + ".r" + guests.number() + "." + names.run();
        var client = new HedgedSendingClient(List.of(maker.call(), maker.call()), guests);
        guests.start(
                name,
                workers -> new LoadProducer(
                        name, protocol, client, SendMix.ONCE, settings.bodyLength(), pace, workers, witness, random()));
    }

    TemporaryClientGroup commitInTwoPhases(RandomNodes through) {
        var guests = new TemporaryClientGroup(newWorkers.get());
        for (var n = 1; n <= TWO_PHASE_SENDERS; n++) {
            var name = "xa" + n + ".r" + guests.number() + "." + names.run();
            var links = List.of(
                    clients.sendingInTwoPhases(LoadQueues.SHARED, through),
                    clients.sendingInTwoPhases(LoadQueues.SHARED, through));
            guests.start(
                    name,
                    workers -> new TwoPhaseSender(
                            name,
                            links,
                            clients.tenant().addressOf(LoadQueues.SHARED),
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
