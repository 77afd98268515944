/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.core.io.SequentialFile;

/**
 * Applies the {@link DiskLimit} to every write to the file of a large message, both for producers and for the broker's own
 * copies. Artemis' periodic check only sees complete messages, and one body can be larger than the disk.
 */
final class BodySpace {
    /** A body stops up to this far above the limit, so that it does not get the sends of other producers rejected. */
    private static final long HEADROOM_BYTES_MAX = 16L << 20;

    /** The most that the Raft log is expected to hold of one body. Checkpoints delete its older part. */
    private static final long LOG_BYTES_MAX = 128L << 20;

    private final DiskLimit limit;
    private final EngineStorageManager storage;

    /** The result of the periodic check, which also covers the disks of other replicas. */
    private final BooleanSupplier rejectsProducers;

    /** The files that are not those of ordinary arriving messages. A message keeps one object for its file. */
    private final Map<SequentialFile, Use> uses = Collections.synchronizedMap(new WeakHashMap<>());

    // Totals of the bytes that writers have announced, that they have written, and that the disk is known to count.
    private final AtomicLong announced = new AtomicLong();
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong counted = new AtomicLong();

    enum Use {
        ARRIVAL,
        /** A copy of a stored message. It may go below the limit, because a move must not wait for the space that it frees. */
        COPY,
        /** A file with a gap. Artemis' AMQP readers go on with the next frame after a failure. */
        FAILED
    }

    interface Write {
        void run() throws Exception;
    }

    BodySpace(DiskLimit limit, EngineStorageManager storage, BooleanSupplier rejectsProducers) {
        this.rejectsProducers = rejectsProducers;
        this.limit = limit;
        this.storage = storage;
    }

    /** Rejects a copy that would not fit, before any of it is written. */
    void requireForCopy(long bodyBytes) throws IOException, ActiveMQAddressFullException {
        require(Use.COPY, bodyBytes + Math.min(bodyBytes, LOG_BYTES_MAX), bodyBytes);
    }

    boolean rejectsCopies() {
        return storage.usableBytes() < floorBytes(Use.COPY);
    }

    private long floorBytes(Use use) {
        var required = limit.keptFreeBytes(storage.disk()::getTotalSpace);
        return use == Use.COPY ? required / 4 * 3 : required;
    }

    void mark(SequentialFile file, Use use) {
        uses.put(file, use);
    }

    /** Appends to a file. After any failure, the file is deleted and all later writes to it fail too. */
    void append(SequentialFile file, int bytes, Write write) throws Exception {
        var use = uses.getOrDefault(file, Use.ARRIVAL);
        announced.addAndGet(bytes);
        try {
            if (use == Use.FAILED) {
                throw new IOException("an earlier part of large message " + file.getFileName() + " was not stored");
            }
            if (use == Use.ARRIVAL && rejectsProducers.getAsBoolean()) {
                throw new ActiveMQAddressFullException(
                        "the disk is full: there is less free space than " + limit.description());
            }
            var bodyBytes = file.size() + bytes;
            require(use, Math.min(bodyBytes, HEADROOM_BYTES_MAX), bodyBytes);
            write.run();
        } catch (Exception e) {
            announced.addAndGet(-bytes);
            uses.put(file, Use.FAILED);
            file.delete();
            throw e;
        }
        written.addAndGet(bytes);
    }

    /**
     * Counts the bytes that may not have reached the disk twice, for the Raft log and for the file. That estimate is too high,
     * so it only decides when to wait for an exact one.
     */
    private void require(Use use, long extraBytes, long bodyBytes) throws IOException, ActiveMQAddressFullException {
        var floor = floorBytes(use);
        while (true) {
            var known = counted.get();
            var free = storage.usableBytes();
            if (free - 2 * (announced.get() - known) - extraBytes >= floor) {
                return;
            }
            var finished = written.get();
            if (finished == known) {
                throw full(use, free, floor, bodyBytes);
            }
            storage.awaitWrites();
            counted.accumulateAndGet(finished, Math::max);
        }
    }

    private ActiveMQAddressFullException full(Use use, long free, long floor, long bodyBytes) {
        var subject = use == Use.COPY ? "the copy of a message of " : "a message of at least ";
        return new ActiveMQAddressFullException(
                "the disk is full: " + free + " bytes are free for messages, and " + subject
                        + bodyBytes + " bytes would leave fewer than " + floor + ", which is "
                        + (use == Use.COPY ? "three quarters of " : "") + limit.description());
    }
}
