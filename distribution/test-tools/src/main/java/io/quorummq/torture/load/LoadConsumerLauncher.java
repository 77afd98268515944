/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.torture.history.ClientHistory;
import io.quorummq.torture.load.JmsReceivingClient.ConsumerSource;
import jakarta.jms.JMSException;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Starts all kinds of consumers for the fault-injection test. */
final class LoadConsumerLauncher {
    private static final int MESSAGES_PER_CONSUMER = 1000;
    private static final int MESSAGES_TOGETHER = 10;
    private static final int COPIES_TOGETHER = 50;

    /** Counts the copies for all subscriptions together; a single subscription receives at most a seventh of them. */
    private static final int COPIES_PER_CONSUMER = 4000;

    private static final int LEASE_CONSUMERS = 2;
    private static final int LET_GO_PERCENT = 20;

    private final LoadClientFactory clients;
    private final LoadClientNames names;
    private final ConsumerControl shift;
    private final LoadRecorders witness;
    private final ClientHistory history;
    private final RandomGenerator random;

    LoadConsumerLauncher(
            LoadClientFactory clients,
            LoadClientNames names,
            ConsumerControl shift,
            LoadRecorders witness,
            RandomGenerator random) {
        this.clients = clients;
        this.names = names;
        this.shift = shift;
        this.witness = witness;
        this.history = witness.history();
        this.random = random;
    }

    /** Starts enough consumers on all queues to handle the given rate. */
    void start(double ratePerSecond) {
        for (var protocol : LoadProtocol.values()) {
            for (int n = 0; n <= ratePerSecond / MESSAGES_PER_CONSUMER; n++) {
                receive(protocol, LoadQueues.SHARED, n);
                receive(protocol, LoadQueues.LATER, n);
            }
        }
        receiveInOrder();
        receiveLettingLeasesEnd();
    }

    private void receive(LoadProtocol protocol, String queue, int number) {
        var name = names.client(protocol, queue, "c", number);
        if (protocol == LoadProtocol.HTTP) {
            receive(
                    name,
                    new HttpReceivingClient(clients.caller(), queue),
                    ConsumerBehavior.NONE,
                    LoadQueues.LEASE,
                    false);
        } else {
            var client = clients.receivingByJms(
                    protocol, queue, ConsumerSource.queue(clients.tenant().addressOf(queue)), MESSAGES_TOGETHER);
            receive(name, client, new RollbackBehavior(client, history, random()), null, false);
        }
    }

    private void receiveInOrder() {
        var name = names.client(LoadProtocol.CORE, LoadQueues.ORDERED, "c", 1);
        var client = clients.receivingWithoutPrefetch(LoadQueues.ORDERED);
        receive(name, client, new RollbackBehavior(client, history, random()), null, true);
    }

    private void receiveLettingLeasesEnd() {
        var expiringHandles = new ConcurrentHashMap<String, String>();
        for (int n = 1; n <= LEASE_CONSUMERS; n++) {
            var client = new HttpReceivingClient(clients.caller(), LoadQueues.LEASED);
            var habit = new LeaseExpiryBehavior(LET_GO_PERCENT, client, expiringHandles, history, random());
            receive(names.client(LoadProtocol.HTTP, LoadQueues.LEASED, "c", n), client, habit, LoadQueues.LEASE, false);
        }
    }

    private void receive(
            String name, ReceivingClient client, ConsumerBehavior habit, @Nullable Duration lease, boolean isAlone) {
        shift.workers().start(name, new QueueConsumer(name, client, habit, lease, isAlone, shift, witness));
    }

    /**
     * Starts consumers for the topic's subscriptions, except for push subscriptions. The durable subscriptions exist
     * when this method returns.
     */
    void subscribe(double ratePerSecond) throws JMSException {
        receive(LoadSubscription.PUSH_FAILING, LoadTopic.GIVEN_UP, 1);
        for (var subscription : LoadSubscription.values()) {
            for (int n = 1; n <= 1 + ratePerSecond / COPIES_PER_CONSUMER; n++) {
                switch (subscription.kind()) {
                    case QUEUE -> receive(subscription, subscription.targetName(), n);
                    case PUSH -> {}
                    case CORE -> receive(subscription, LoadProtocol.CORE, n);
                    case AMQP -> receive(subscription, LoadProtocol.AMQP, n);
                }
            }
        }
    }

    private void receive(LoadSubscription subscription, String queue, int number) {
        var client = new HttpReceivingClient(clients.caller(), queue);
        var name = names.client(LoadProtocol.HTTP, queue, "c", number);
        receive(name, new SubscriberClient(subscription, client), ConsumerBehavior.NONE, LoadQueues.LEASE, false);
    }

    private void receive(LoadSubscription subscription, LoadProtocol protocol, int number) throws JMSException {
        var client = clients.receivingByJms(
                protocol, LoadTopic.NAME, ConsumerSource.subscription(clients.tenant(), subscription), COPIES_TOGETHER);
        client.subscribe();
        var name = names.client(protocol, subscription.targetName(), "c", number);
        var habit = new RollbackBehavior(client, history, random());
        receive(name, new SubscriberClient(subscription, client), habit, null, false);
    }

    private RandomGenerator random() {
        return new SplittableRandom(random.nextLong());
    }
}
