/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import io.quorummq.core.queue.UnreadableKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.persistence.config.PersistedKeyValuePair;
import org.apache.activemq.artemis.core.persistence.impl.journal.AbstractJournalStorageManager;

/**
 * Stores small key-value records of one kind, such as queue attributes, in Artemis' bindings journal, which is read
 * before the queues are created. If a kind belongs to tenants, {@code BindingsPruner} must know it, or a split leaves its
 * records on both shards.
 *
 * <p>A record is read only through a parser, whose failure is reported until that record is replaced or deleted. The caller
 * decides what stands in for it.
 */
public final class KeyValueRecords {
    private final String kind;
    private final Supplier<StorageManager> storage;
    private final UnreadableItems unreadable;
    private final Map<String, Label> reported = new ConcurrentHashMap<>();

    /** The object and the ID under which an unreadable record is reported. */
    public record Label(String name, String id) {}

    /**
     * Creates the store for one kind of record.
     *
     * @param kind the stored name of the kind: {@code quorummq.} followed by its subject
     * @param storage supplies the storage manager once the engine has started
     */
    public KeyValueRecords(String kind, Supplier<StorageManager> storage, UnreadableItems unreadable) {
        this.kind = kind;
        this.storage = storage;
        this.unreadable = unreadable;
    }

    /** Passes the key and text of each record to the reader and, if that fails, to the fallback. */
    public void forEach(BiConsumer<String, String> reader, BiFunction<String, String, Label> fallback) {
        for (var pair : List.copyOf(records().values())) {
            try {
                reader.accept(pair.getKey(), pair.getValue());
            } catch (RuntimeException e) {
                report(pair.getKey(), fallback.apply(pair.getKey(), pair.getValue()), e);
            }
        }
    }

    /** Returns the parsed record, the fallback's value if it is unreadable, or an empty result if there is none. */
    public <V> Optional<V> find(String key, Label label, Function<String, V> parser, Supplier<V> fallback) {
        return Optional.ofNullable(records().get(key)).map(pair -> {
            try {
                return parser.apply(pair.getValue());
            } catch (RuntimeException e) {
                report(key, label, e);
                return fallback.get();
            }
        });
    }

    public boolean contains(String key) {
        return records().containsKey(key);
    }

    private void report(String key, Label label, RuntimeException failure) {
        if (reported.putIfAbsent(key, label) == null) {
            unreadable.report(UnreadableKind.RECORD, label.name(), label.id(), failure.toString());
        }
    }

    @SuppressWarnings("unchecked") // The cast matches the field's declaration in Artemis.
    private Map<String, PersistedKeyValuePair> records() {
        var manager = storage.get();
        return manager instanceof AbstractJournalStorageManager journals
                ? ((Map<String, Map<String, PersistedKeyValuePair>>) ArtemisFields.KEY_VALUE_PAIRS.get(journals))
                        .getOrDefault(kind, Map.of())
                : manager.getPersistedKeyValuePairs(kind);
    }

    /** Stores a record, replacing any with the same key, and returns when it is durable. */
    public void store(String key, String value) throws Exception {
        storage.get().storeKeyValuePair(new PersistedKeyValuePair(kind, key, value));
        endReport(key);
    }

    /** Deletes a record without waiting for durability, so the record may reappear after a crash. */
    public void delete(String key) throws Exception {
        storage.get().deleteKeyValuePair(kind, key);
        endReport(key);
    }

    /** Stops reporting a record, if it is unreadable, because it is no longer needed. */
    public void endReport(String key) {
        var label = reported.remove(key);
        if (label != null) {
            unreadable.clear(UnreadableKind.RECORD, label.name(), label.id());
        }
    }
}
