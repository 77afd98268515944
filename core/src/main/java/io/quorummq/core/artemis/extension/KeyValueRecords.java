/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.persistence.config.PersistedKeyValuePair;
import org.apache.activemq.artemis.core.persistence.impl.journal.AbstractJournalStorageManager;

/**
 * Stores small key-value records of one kind, such as queue attributes, in Artemis' bindings journal, which is read
 * before the queues are created. If a kind belongs to tenants, {@code BindingsPruner} must know it, or a split leaves its
 * records on both shards.
 */
public final class KeyValueRecords {
    private final String kind;
    private final Supplier<StorageManager> storage;

    /**
     * Creates the store for one kind of record.
     *
     * @param kind the stored name of the kind: {@code quorummq.} followed by its subject
     * @param storage supplies the storage manager once the engine has started
     */
    public KeyValueRecords(String kind, Supplier<StorageManager> storage) {
        this.kind = kind;
        this.storage = storage;
    }

    public Map<String, String> all() {
        return records().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, pair -> pair.getValue().getValue()));
    }

    public Optional<String> find(String key) {
        return Optional.ofNullable(records().get(key)).map(PersistedKeyValuePair::getValue);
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
    }

    /** Deletes a record without waiting for durability, so the record may reappear after a crash. */
    public void delete(String key) throws Exception {
        storage.get().deleteKeyValuePair(kind, key);
    }
}
