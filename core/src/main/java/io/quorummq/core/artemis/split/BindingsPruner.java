/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.split;

import io.quorummq.core.artemis.feature.topic.TopicEngine;
import io.quorummq.core.artemis.queue.catalog.QueueRecords;
import io.quorummq.core.artemis.tenant.TenantRecords;
import io.quorummq.core.tenant.TenantName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.core.journal.EncodingSupport;
import org.apache.activemq.artemis.core.journal.LoaderCallback;
import org.apache.activemq.artemis.core.journal.PreparedTransactionInfo;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.journal.impl.JournalImpl;
import org.apache.activemq.artemis.core.persistence.config.PersistedBridgeConfiguration;
import org.apache.activemq.artemis.core.persistence.config.PersistedDivertConfiguration;
import org.apache.activemq.artemis.core.persistence.config.PersistedKeyValuePair;
import org.apache.activemq.artemis.core.persistence.impl.journal.JournalRecordIds;
import org.apache.activemq.artemis.core.persistence.impl.journal.codec.PersistentAddressBindingEncoding;
import org.apache.activemq.artemis.core.persistence.impl.journal.codec.PersistentQueueBindingEncoding;
import org.jspecify.annotations.Nullable;

/**
 * Selects the records of the bindings journal that belong to the other side of a split. Records that belong to no
 * tenant, such as address settings and the id counter, stay on both sides.
 */
final class BindingsPruner implements LoaderCallback {
    private final SplitSide side;
    private final Map<Long, RecordInfo> records = new TreeMap<>();
    private final Map<Long, QueueConfiguration> queues = new HashMap<>();
    private final Set<TenantName> tenants = new HashSet<>();
    private final Predicate<String> keptAddresses;

    private BindingsPruner(SplitSide side) {
        this.side = side;
        this.keptAddresses = side.keptAddresses(tenants);
    }

    /** Loads a started journal. */
    static BindingsPruner load(SplitSide side, JournalImpl journal) throws Exception {
        var pruner = new BindingsPruner(side);
        journal.load(pruner);
        pruner.tenantRecords().values().stream()
                .filter(pair -> !TenantRecords.isTombstone(pair.getValue()) && TenantName.isValid(pair.getKey()))
                .forEach(pair -> pruner.tenants.add(new TenantName(pair.getKey())));
        return pruner;
    }

    @Override
    public void addRecord(RecordInfo record) {
        if (record.getUserRecordType() == JournalRecordIds.QUEUE_BINDING_RECORD) {
            queues.put(
                    record.id,
                    decode(record, new PersistentQueueBindingEncoding()).getQueueConfiguration());
        } else {
            records.put(record.id, record);
        }
    }

    @Override
    public void updateRecord(RecordInfo record) {
        if (records.containsKey(record.id) || queues.containsKey(record.id)) {
            addRecord(record);
        }
    }

    @Override
    public void deleteRecord(long id) {
        records.remove(id);
        queues.remove(id);
    }

    @Override
    public void addPreparedTransaction(PreparedTransactionInfo transaction) {
        // Transactions of this journal are never prepared.
    }

    @Override
    public void failedTransaction(long transaction, List<RecordInfo> added, List<RecordInfo> removed) {
        // It had no effect.
    }

    Predicate<String> keptAddresses() {
        return keptAddresses;
    }

    Set<Long> droppedQueues() {
        return queues.entrySet().stream()
                .filter(queue -> !keeps(queue.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private boolean keeps(QueueConfiguration queue) {
        return keptAddresses.test(queue.getAddress().toString());
    }

    /**
     * Returns the ids of the records to delete. The queues come last, because other records are found through them.
     *
     * @param keptBranches the keys of this side's prepared transactions
     */
    List<Long> droppedRecords(Set<String> keptBranches) {
        var dropped = new ArrayList<Long>();
        records.forEach((id, record) -> {
            if (!keeps(record, keptBranches)) {
                dropped.add(id);
            }
        });
        dropped.addAll(droppedQueues());
        return dropped;
    }

    private boolean keeps(RecordInfo record, Set<String> keptBranches) {
        return switch (record.getUserRecordType()) {
            case JournalRecordIds.ADDRESS_BINDING_RECORD ->
                keptAddresses.test(decode(record, new PersistentAddressBindingEncoding())
                        .getName()
                        .toString());
            case JournalRecordIds.DIVERT_RECORD ->
                keptAddresses.test(decode(record, new PersistedDivertConfiguration())
                        .getDivertConfiguration()
                        .getAddress());
            case JournalRecordIds.BRIDGE_RECORD ->
                keepsQueueNamed(decode(record, new PersistedBridgeConfiguration())
                        .getBridgeConfiguration()
                        .getQueueName());
            case JournalRecordIds.KEY_VALUE_PAIR_RECORD ->
                keeps(decode(record, new PersistedKeyValuePair()), keptBranches);
            default -> true;
        };
    }

    private boolean keepsQueueNamed(@Nullable String name) {
        return queues.values().stream()
                .filter(queue -> queue.getName().toString().equals(name))
                .findAny()
                .map(this::keeps)
                .orElse(side.keeps(TenantName.DEFAULT));
    }

    private boolean keeps(PersistedKeyValuePair pair, Set<String> keptBranches) {
        var key = pair.getKey();
        return switch (pair.getMapId()) {
            case TenantRecords.KIND -> !TenantName.isValid(key) || side.keepsRecordOf(new TenantName(key));
            case "quorummq.queue" ->
                QueueRecords.nameOfKey(key)
                        .map(name -> side.keeps(
                                name.tenant(), QueueRecords.addressOfKey(key).orElse(name.address())))
                        .orElse(side.keeps(TenantName.DEFAULT));
            case "quorummq.topic", "quorummq.spelling" -> keptAddresses.test(key);
            case "quorummq.subscription" ->
                TopicEngine.topicOfStoredSubscription(pair.getValue())
                        .map(keptAddresses::test)
                        .orElse(true);
            case "quorummq.created",
                    "quorummq.cleared",
                    "quorummq.case-conflict",
                    "quorummq.paused",
                    "quorummq.ack-timeout" -> {
                var queue = key.matches("\\d{1,18}") ? queues.get(Long.valueOf(key)) : null;
                yield queue == null ? !side.isNewShard() : keeps(queue);
            }
            case "quorummq.xa-owner" -> keptBranches.contains(key);
            default -> true;
        };
    }

    /** Returns the new contents of the moving tenant's record, keyed by the id of the journal record. */
    Map<Long, PersistedKeyValuePair> reassignedTenant(int owner) {
        var changed = new HashMap<Long, PersistedKeyValuePair>();
        tenantRecords().forEach((id, pair) -> {
            if (pair.getKey().equals(side.tenant().value())) {
                changed.put(id, reassigned(pair.getValue(), owner));
            }
        });
        return changed;
    }

    /** Returns a record of the moving tenant in which the given shard owns the tenant or the range. */
    PersistedKeyValuePair reassigned(String stored, int owner) {
        var value = side.range()
                .map(range -> TenantRecords.withOwner(stored, range, owner))
                .orElseGet(() -> TenantRecords.withOwner(stored, owner));
        return new PersistedKeyValuePair(TenantRecords.KIND, side.tenant().value(), value);
    }

    /** Returns a number that no id generated so far exceeds. */
    long idCounter() {
        return records.values().stream()
                .filter(record -> record.getUserRecordType() == JournalRecordIds.ID_COUNTER_RECORD)
                .mapToLong(record -> record.wrapData().readLong())
                .max()
                .orElse(0);
    }

    private Map<Long, PersistedKeyValuePair> tenantRecords() {
        var found = new HashMap<Long, PersistedKeyValuePair>();
        records.forEach((id, record) -> {
            if (record.getUserRecordType() == JournalRecordIds.KEY_VALUE_PAIR_RECORD) {
                var pair = decode(record, new PersistedKeyValuePair());
                if (pair.getMapId().equals(TenantRecords.KIND)) {
                    found.put(id, pair);
                }
            }
        });
        return found;
    }

    private static <E extends EncodingSupport> E decode(RecordInfo record, E into) {
        into.decode(record.wrapData());
        return into;
    }
}
