/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.torture.history.History;
import io.quorummq.torture.load.JmsReceivingClient.Source;
import jakarta.jms.JMSException;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Starts the load's consumers of all kinds. */
final class Receivers {
    private static final int MESSAGES_PER_CONSUMER = 1000;
    private static final int MESSAGES_TOGETHER = 10;
    private static final int COPIES_TOGETHER = 50;

    /** Counts the copies for all subscriptions together; a single subscription receives at most a seventh of them. */
    private static final int COPIES_PER_CONSUMER = 4000;

    private static final int LEASE_CONSUMERS = 2;
    private static final int LET_GO_PERCENT = 20;

    private final Clients clients;
    private final Names names;
    private final Shift shift;
    private final Witness witness;
    private final History history;
    private final RandomGenerator random;

    Receivers(Clients clients, Names names, Shift shift, Witness witness, RandomGenerator random) {
        this.clients = clients;
        this.names = names;
        this.shift = shift;
        this.witness = witness;
        this.history = witness.history();
        this.random = random;
    }

    /** Starts enough consumers on all queues to handle the given rate. */
    void start(double ratePerSecond) {
        for (var protocol : Protocol.values()) {
            for (int n = 0; n <= ratePerSecond / MESSAGES_PER_CONSUMER; n++) {
                receive(protocol, Queues.SHARED, n);
                receive(protocol, Queues.LATER, n);
            }
        }
        receiveInOrder();
        receiveLettingLeasesEnd();
    }

    private void receive(Protocol protocol, String queue, int number) {
        var name = names.client(protocol, queue, "c", number);
        if (protocol == Protocol.HTTP) {
            receive(name, new HttpReceivingClient(clients.caller(), queue), Habit.NONE, Queues.LEASE, false);
        } else {
            var client = clients.receivingByJms(protocol, Source.queue(queue), MESSAGES_TOGETHER);
            receive(name, client, new GivesBack(client, history, random()), null, false);
        }
    }

    private void receiveInOrder() {
        var name = names.client(Protocol.CORE, Queues.ORDERED, "c", 1);
        var client = clients.receivingOneByOne(Queues.ORDERED);
        receive(name, client, new GivesBack(client, history, random()), null, true);
    }

    private void receiveLettingLeasesEnd() {
        var letGo = new ConcurrentHashMap<String, String>();
        for (int n = 1; n <= LEASE_CONSUMERS; n++) {
            var client = new HttpReceivingClient(clients.caller(), Queues.LEASED);
            var habit = new LetsLeasesEnd(LET_GO_PERCENT, client, letGo, history, random());
            receive(names.client(Protocol.HTTP, Queues.LEASED, "c", n), client, habit, Queues.LEASE, false);
        }
    }

    private void receive(String name, ReceivingClient client, Habit habit, @Nullable Duration lease, boolean isAlone) {
        shift.workers().start(name, new QueueConsumer(name, client, habit, lease, isAlone, shift, witness));
    }

    /**
     * Starts consumers for the topic's subscriptions, except for push subscriptions. The durable subscriptions exist
     * when this method returns.
     */
    void subscribe(double ratePerSecond) throws JMSException {
        receive(Subscription.PUSH_FAILING, Topic.GIVEN_UP, 1);
        for (var subscription : Subscription.values()) {
            for (int n = 1; n <= 1 + ratePerSecond / COPIES_PER_CONSUMER; n++) {
                switch (subscription.kind()) {
                    case QUEUE -> receive(subscription, subscription.place(), n);
                    case PUSH -> {}
                    case CORE -> receive(subscription, Protocol.CORE, n);
                    case AMQP -> receive(subscription, Protocol.AMQP, n);
                }
            }
        }
    }

    private void receive(Subscription subscription, String queue, int number) {
        var client = new HttpReceivingClient(clients.caller(), queue);
        var name = names.client(Protocol.HTTP, queue, "c", number);
        receive(name, new SubscriberClient(subscription, client), Habit.NONE, Queues.LEASE, false);
    }

    private void receive(Subscription subscription, Protocol protocol, int number) throws JMSException {
        var client = clients.receivingByJms(protocol, Source.subscription(subscription), COPIES_TOGETHER);
        client.subscribe();
        var name = names.client(protocol, subscription.place(), "c", number);
        var habit = new GivesBack(client, history, random());
        receive(name, new SubscriberClient(subscription, client), habit, null, false);
    }

    private RandomGenerator random() {
        return new SplittableRandom(random.nextLong());
    }
}
