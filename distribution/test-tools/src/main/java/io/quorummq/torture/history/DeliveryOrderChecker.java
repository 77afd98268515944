/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ObjIntConsumer;

/**
 * Records and checks the order in which exclusive consumers first received messages. Messages that a consumer held when
 * it lost a connection may be redelivered as a block among later messages, so the order may step back once per lost
 * connection. A broker that fails to preserve order steps back without a lost connection, or repeatedly.
 */
final class DeliveryOrderChecker {
    private final Map<String, List<ConnectionEpoch>> consumers = new ConcurrentHashMap<>();

    /** Records that the consumer has connected or reconnected. */
    void connected(String consumer, long now) {
        var epochs = consumers.computeIfAbsent(consumer, _ -> new CopyOnWriteArrayList<>());
        epochs.add(new ConnectionEpoch(now, !epochs.isEmpty()));
    }

    /** Records the first delivery of a message. It is ignored if the client is not an exclusive consumer. */
    void received(String client, MessageHistories.MessagePosition message) {
        var epochs = consumers.get(client);
        if (epochs != null) {
            epochs.getLast().received(message);
        }
    }

    /** Reports the messages that were received out of order. */
    void check(MessageHistories lives, DisruptionPeriods disturbances, ObjIntConsumer<ProducerHistory> late) {
        consumers.values().forEach(epochs -> epochs.forEach(epoch -> epoch.check(lives, disturbances, late)));
    }

    /** The messages received over one connection. */
    private static final class ConnectionEpoch {
        private final long start;
        private final boolean isReconnected;
        private final Map<String, SequenceNumbers> producers = new ConcurrentHashMap<>();

        ConnectionEpoch(long start, boolean isReconnected) {
            this.start = start;
            this.isReconnected = isReconnected;
        }

        void received(MessageHistories.MessagePosition message) {
            producers
                    .computeIfAbsent(message.producer(), _ -> new SequenceNumbers())
                    .add(message.sequence());
        }

        void check(MessageHistories lives, DisruptionPeriods disturbances, ObjIntConsumer<ProducerHistory> late) {
            producers.forEach((name, sequence) -> {
                var producer = lives.producer(name);
                var steps = new ReorderingAllowance(isReconnected, disturbances.startsAffecting(start));
                var highest = -1;
                for (var number : sequence.numbers()) {
                    var life = producer.historyOf(number).orElseThrow();
                    if (!life.isOrdered(disturbances)) {
                        continue;
                    }
                    if (number > highest) {
                        highest = number;
                        steps.ahead();
                    } else if (life.isStoredBefore(producer.historyOf(highest).orElseThrow(), disturbances)
                            && !steps.isAllowed(number, life.firstReceived())) {
                        late.accept(producer, number);
                    }
                }
            });
        }
    }

    /** Decides which backward steps in the order are allowed. Each disruption or reconnection justifies one. */
    private static final class ReorderingAllowance {
        private final long[] felt;
        private int next;
        private boolean mayStepBack;
        private int before = Integer.MAX_VALUE;
        private boolean isInAllowedBlock;

        ReorderingAllowance(boolean mayStepBack, long[] felt) {
            this.mayStepBack = mayStepBack;
            this.felt = felt;
        }

        /** Records a message with a higher sequence number than all previous ones. */
        void ahead() {
            before = Integer.MAX_VALUE;
        }

        /** Returns whether the given out-of-order message, received at the given time, is allowed. */
        boolean isAllowed(int number, long time) {
            if (number < before) {
                isInAllowedBlock = hasReason(time);
            }
            before = number;
            return isInAllowedBlock;
        }

        private boolean hasReason(long time) {
            while (next < felt.length && felt[next] < time - DisruptionPeriods.FELT_NANOS_MAX) {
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

    /** A growable list of sequence numbers, in the order of receipt. */
    private static final class SequenceNumbers {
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
