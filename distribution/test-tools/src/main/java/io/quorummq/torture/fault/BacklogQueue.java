/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * One queue of the large message backlog with which the fault-injection test tests the
 * nodes' memory limits. It generates the queue's messages and checks that they arrive complete, unchanged and in order.
 */
final class BacklogQueue {
    /** The number of different offsets into the random bytes from which bodies are copied. */
    private static final int OFFSETS = 65_521;

    private final int number;
    private final BacklogSize size;
    private final long messages;
    private final byte[] randomBytes;
    private long confirmed;
    private long received;
    private boolean allowsDuplicates;

    private BacklogQueue(int number, BacklogSize size, byte[] randomBytes) {
        this.number = number;
        this.size = size;
        this.messages = size.messagesPerQueue();
        this.randomBytes = randomBytes;
    }

    static List<BacklogQueue> allOf(BacklogSize size, RandomGenerator random) {
        var randomBytes = new byte[size.largestBodyBytes() + OFFSETS];
        random.nextBytes(randomBytes);
        return IntStream.range(0, size.queues())
                .mapToObj(number -> new BacklogQueue(number, size, randomBytes))
                .toList();
    }

    int number() {
        return number;
    }

    String name() {
        return "many-queues-" + number;
    }

    /** Returns the number of messages in the full queue. */
    long messages() {
        return messages;
    }

    byte[] body(long sequence) {
        var offset = Math.floorMod(sequence * 31 + number, OFFSETS);
        var body = Arrays.copyOfRange(randomBytes, offset, offset + size.bodyBytesOf(sequence));
        ByteBuffer.wrap(body).putInt(number).putLong(sequence);
        return body;
    }

    /** Records a confirmation. One that follows a gap is ignored, so that sending resumes at the gap. */
    synchronized void confirm(long sequence) {
        if (sequence == confirmed) {
            confirmed++;
        }
    }

    synchronized long confirmed() {
        return confirmed;
    }

    /**
     * Allows duplicates from now on, because after a failover unconfirmed messages are resent and unacknowledged ones
     * are redelivered.
     */
    synchronized void allowDuplicates() {
        allowsDuplicates = true;
    }

    /** Fails unless this is the next message of the queue, or an allowed duplicate of an earlier one. */
    synchronized void receive(byte[] body) {
        var sequence = body.length < BacklogSize.BODY_BYTES_MIN
                ? -1
                : ByteBuffer.wrap(body).getLong(Integer.BYTES);
        if (sequence < 0 || sequence >= messages || !Arrays.equals(body, body(sequence))) {
            throw new FaultFailure("queue %s delivered a body that was never sent to it, in place of message %d"
                    .formatted(name(), received));
        }
        if (sequence == received) {
            received++;
        } else if (sequence > received || !allowsDuplicates) {
            throw new FaultFailure(
                    "queue %s delivered message %d in place of message %d".formatted(name(), sequence, received));
        }
    }

    /** Returns the number of distinct messages received. */
    synchronized long received() {
        return received;
    }
}
