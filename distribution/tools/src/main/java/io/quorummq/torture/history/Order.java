/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ObjIntConsumer;

/**
 * In what order consumers that are alone on their queues saw messages for the first time. What an earlier connection of
 * the consumer held when it was lost may come back as a block in the middle of what follows, so that the order may step
 * back once for each loss; a broker that lost the order steps back without one, or again and again.
 */
final class Order {
    private final Map<String, List<Epoch>> consumers = new ConcurrentHashMap<>();

    /** The consumer connects, for the first time or once more. */
    void connected(String consumer, long now) {
        var epochs = consumers.computeIfAbsent(consumer, unused -> new CopyOnWriteArrayList<>());
        epochs.add(new Epoch(now, !epochs.isEmpty()));
    }

    /** A message that was never received before came to this client, which need not be such a consumer. */
    void received(String client, Lives.Position message) {
        var epochs = consumers.get(client);
        if (epochs != null) {
            epochs.get(epochs.size() - 1).received(message);
        }
    }

    /** Names the messages that came too late. */
    void judge(Lives lives, Disturbances disturbances, ObjIntConsumer<Producer> late) {
        consumers.values().forEach(epochs -> epochs.forEach(epoch -> epoch.judge(lives, disturbances, late)));
    }

    /** What came through one connection. */
    private static final class Epoch {
        private final long start;
        private final boolean isReconnected;
        private final Map<String, Sequence> producers = new ConcurrentHashMap<>();

        Epoch(long start, boolean isReconnected) {
            this.start = start;
            this.isReconnected = isReconnected;
        }

        void received(Lives.Position message) {
            producers
                    .computeIfAbsent(message.producer(), unused -> new Sequence())
                    .add(message.sequence());
        }

        void judge(Lives lives, Disturbances disturbances, ObjIntConsumer<Producer> late) {
            producers.forEach((name, sequence) -> {
                var producer = lives.producer(name);
                var steps = new Steps(isReconnected, disturbances.feltFrom(start));
                var highest = -1;
                for (var number : sequence.numbers()) {
                    var life = producer.life(number).orElseThrow();
                    if (!life.isOrdered(disturbances)) {
                        continue;
                    }
                    if (number > highest) {
                        highest = number;
                        steps.ahead();
                    } else if (life.isStoredBefore(producer.life(highest).orElseThrow(), disturbances)
                            && !steps.isAllowed(number, life.firstReceived())) {
                        late.accept(producer, number);
                    }
                }
            });
        }
    }

    /** Which steps back have a reason: each reason is good for one. */
    private static final class Steps {
        private final long[] felt;
        private int next;
        private boolean mayStepBack;
        private int before = Integer.MAX_VALUE;
        private boolean isInAllowedBlock;

        Steps(boolean mayStepBack, long[] felt) {
            this.mayStepBack = mayStepBack;
            this.felt = felt;
        }

        /** A message came that is later than all others. */
        void ahead() {
            before = Integer.MAX_VALUE;
        }

        /** Whether this message, which came too late then, may. */
        boolean isAllowed(int number, long time) {
            if (number < before) {
                isInAllowedBlock = hasReason(time);
            }
            before = number;
            return isInAllowedBlock;
        }

        private boolean hasReason(long time) {
            while (next < felt.length && felt[next] < time - Disturbances.FELT_NANOS_MAX) {
                next++;
            }
            if (next < felt.length && felt[next] <= time) {
                next++;
                return true;
            }
            var isFirst = mayStepBack;
            mayStepBack = false;
            return isFirst;
        }
    }

    /** Numbers in the order in which they came. */
    private static final class Sequence {
        private int[] numbers = new int[16];
        private int size;

        synchronized void add(int number) {
            if (size == numbers.length) {
                numbers = Arrays.copyOf(numbers, 2 * size);
            }
            numbers[size++] = number;
        }

        synchronized int[] numbers() {
            return Arrays.copyOf(numbers, size);
        }
    }
}
