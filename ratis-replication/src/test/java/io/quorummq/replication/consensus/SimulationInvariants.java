/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.store.Entry;
import io.quorummq.replication.store.FileId;
import io.quorummq.replication.store.FileOperation;
import io.quorummq.replication.store.ModelFiles;
import io.quorummq.replication.store.Store;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the invariants of the three simulated replicas at every step. A replica's files equal those of the model at
 * the same entry. Every acknowledged write is in the files. No entry of an earlier term is applied after a later term
 * has begun. The applied entries of a term are a prefix of what its single writer sent, each applied once. A term has
 * only one leader.
 */
final class SimulationInvariants {
    private static final int TERMS_KEPT = 16;

    private final ModelFiles model = new ModelFiles();
    private final Map<Long, String> hashes = new HashMap<>();
    private final TreeMap<Long, Map<String, Snapshot>> beginnings = new TreeMap<>();
    private final TreeMap<Long, List<ByteBuffer>> sent = new TreeMap<>();
    private final Map<Long, Long> applied = new HashMap<>();
    private final Set<Long> leaderships = new HashSet<>();
    private final TreeMap<String, Long> counts = new TreeMap<>();
    private @Nullable AssertionError failure;

    /** The ID and contents of a file at one point in time. */
    private record Snapshot(long id, String content) {}

    /** Returns how often each kind of event occurred. */
    Map<String, Long> counts() {
        return counts;
    }

    void throwIfViolated() {
        if (failure != null) {
            throw failure;
        }
    }

    void committed(long index, SimulatedRaft.SimulatedEntry logged) {
        count("entries committed", true);
        var bytes = logged.bytes();
        if (bytes == null) {
            beginnings.put(logged.term(), snapshot());
            forgetOldTerms();
        } else if (VerificationEntry.is(bytes)) {
            hashes.put(index, model.hash(SimulatedReplica.SETTINGS.blockBytes()));
        } else {
            committed(index, logged.term(), Entry.decode(bytes), bytes);
        }
    }

    void count(String what, boolean happened) {
        if (happened) {
            counts.merge(what, 1L, Long::sum);
        }
    }

    /**
     * Asserts an invariant. The first violation is recorded, so that it ends the run even if the exception is caught.
     */
    void require(boolean holds, Supplier<String> promise) {
        if (!holds) {
            var broken = new AssertionError(promise.get());
            failure = failure == null ? broken : failure;
            throw broken;
        }
    }

    private void committed(long index, long term, Entry entry, ByteBuffer bytes) {
        boolean counts = model.apply(term, entry);
        count(counts ? "entries applied" : "entries kept out", true);
        if (counts) {
            var written = sent.getOrDefault(term, List.of());
            require(
                    entry.term() == beginnings.lastKey(),
                    () -> "entry " + index + " of term " + entry.term() + " counts in term " + beginnings.lastKey());
            require(
                    entry.sequence() <= written.size()
                            && written.get((int) entry.sequence() - 1).equals(bytes),
                    () -> "entry " + index + " is not what the writer of term " + term + " sent");
            applied.merge(term, amount(entry), Long::sum);
        }
    }

    /**
     * Returns the number of bytes written, plus one for each other operation. Bytes are counted because consecutive
     * writes are merged before they reach the log.
     */
    private static long amount(Entry entry) {
        return entry.operations().stream()
                .mapToLong(operation -> operation instanceof FileOperation.Write write
                        ? write.bytes().remaining()
                        : 1)
                .sum();
    }

    private Map<String, Snapshot> snapshot() {
        var names = new TreeMap<String, Snapshot>();
        model.files.forEach((id, file) -> names.put(file.name, new Snapshot(id, Arrays.toString(file.bytes))));
        return names;
    }

    private void forgetOldTerms() {
        long oldest = beginnings.lastKey() - TERMS_KEPT;
        beginnings.headMap(oldest).clear();
        sent.headMap(oldest).clear();
    }

    /** Records that a writer has submitted an entry. */
    void sent(ByteBuffer bytes) {
        var entry = Entry.decode(bytes);
        var before = sent.computeIfAbsent(entry.term(), term -> new ArrayList<>());
        require(
                entry.sequence() == before.size() + 1,
                () -> "entry " + entry.sequence() + " of term " + entry.term() + " follows " + before.size());
        before.add(bytes);
    }

    void leadershipStarted(long term) {
        count("leaderships begun", true);
        require(leaderships.add(term), () -> "term " + term + " has a second leader");
    }

    /** Checks the files that a new leader finds at the start of its term. */
    void checkTermStart(long term, Store store) {
        var expected = beginnings.get(term);
        if (expected == null) {
            return; // The term ended so long ago that it is no longer tracked.
        }
        var found = new TreeMap<String, Snapshot>();
        names(store).forEach((name, id) -> found.put(name, new Snapshot(id, Arrays.toString(bytes(store, id)))));
        require(found.equals(expected), () -> "the leader of term " + term + " begins with other files");
    }

    /** Checks that the acknowledged writes of a term, measured as in {@link #amount}, have been applied. */
    void acknowledged(long term, long amount) {
        count("acknowledgements", true);
        long there = applied.getOrDefault(term, 0L);
        require(amount <= there, () -> amount + " of term " + term + " was acknowledged, " + there + " counts");
    }

    void checkRead(String name, byte[] bytes) {
        count("reads", true);
        require(
                Arrays.equals(model.file(model.byName(name)).bytes, bytes),
                () -> "the leader reads other bytes in " + name);
    }

    void hashed(int replica, long index, String hash) {
        count("hashes", true);
        require(
                hash.equals(hashes.get(index)),
                () -> "replica " + replica + " has another hash at entry " + index + ": " + hash + ", not "
                        + hashes.get(index));
    }

    void failed() {
        count("operations failed", true);
    }

    void refused() {
        count("operations refused", true);
    }

    void installed() {
        count("installations", true);
    }

    long lastWritingTerm() {
        return beginnings.isEmpty() ? 0 : beginnings.lastKey();
    }

    void checkUpToDate(SimulatedReplica replica) {
        var store = replica.store();
        var who = "replica " + replica.number + " at " + store.applied();
        require(store.clockMillis() == model.clockMillis, () -> who + " has another time");
        require(names(store).equals(names(model)), () -> who + " has " + names(store) + ", not " + names(model));
        model.files.forEach((id, file) ->
                require(Arrays.equals(bytes(store, id), file.bytes), () -> who + " has other bytes in file " + id));
        require(
                store.tableHash().get().sha256().equals(model.hash(SimulatedReplica.SETTINGS.blockBytes())),
                () -> who + " has another hash");
        var scrub = store.scrub().run(Long.MAX_VALUE);
        require(scrub.damage().isEmpty(), () -> who + " is damaged: " + scrub.damage());
    }

    private static Map<String, Long> names(Store store) {
        var names = new TreeMap<String, Long>();
        store.table().names().forEach((name, id) -> names.put(name.value(), id.value()));
        return names;
    }

    private static Map<String, Long> names(ModelFiles model) {
        var names = new TreeMap<String, Long>();
        model.files.forEach((id, file) -> names.put(file.name, id));
        return names;
    }

    private static byte[] bytes(Store store, long id) {
        var buffer = ByteBuffer.allocate((int) store.table().length(new FileId(id)));
        store.read(new FileId(id), 0, buffer);
        return buffer.array();
    }
}
