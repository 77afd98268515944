/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.artemis.extension.KeyValueRecords;
import io.quorummq.core.artemis.extension.KeyValueRecords.Label;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.queue.UnreadableKind;
import io.quorummq.core.tenant.DeletionStage;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.NameRanges;
import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.core.persistence.StorageManager;

/**
 * Stores tenants as text records. A record consists of the format number, {@code created=MILLIS} and one entry such as
 * {@code maxQps=100} per limit, separated by spaces. It includes {@code shard=NUMBER} unless shard 0 is the tenant's
 * home, and {@code spread=1}, {@code ranges=TEXT} and {@code deletion=STAGE} if they apply.
 */
public final class TenantRecords {
    /** The kind under which the records are stored, keyed by tenant name. */
    public static final String KIND = "quorummq.tenant";

    private static final String FORMAT = "1";
    private static final String CREATED = "created";
    private static final String SHARD = "shard";
    private static final String SPREAD = "spread";
    private static final String RANGES = "ranges";
    private static final String DELETION = "deletion";
    private static final String ENDED = "ended";

    /** The number of dropped tenants that a data shard remembers. */
    private static final int DROPPED_MAX = 1000;

    private static final Pattern DROPPED = Pattern.compile(" " + CREATED + "=(\\d{1,18})");
    private static final String ITEM = "tenant";

    private final KeyValueRecords records;
    private final UnreadableItems unreadable;
    private final List<String> invalidNames = new ArrayList<>();
    private final Map<TenantName, StoredStage> stages = new ConcurrentHashMap<>();

    TenantRecords(Supplier<StorageManager> storage, UnreadableItems unreadable) {
        this.records = new KeyValueRecords(KIND, storage, unreadable);
        this.unreadable = unreadable;
    }

    /** Returns the tenants, with a placeholder for each that is unreadable or whose name belongs to a later tenant. */
    List<Tenant> load(Predicate<Tenant> isReplaced) {
        var tenants = new HashMap<TenantName, Tenant>();
        records.forEach(
                (key, stored) -> {
                    if (!isTombstone(stored)) {
                        var name = new TenantName(key);
                        var words = List.of(stored.split(" ", -1));
                        var tenant = read(name, words);
                        if (isReplaced.test(tenant)) {
                            throw new IllegalStateException(
                                    "the shard was restored with a deleted tenant of the same name: see docs/operations/disaster-recovery.md#after-a-recovery");
                        }
                        stages.put(name, new StoredStage(tenant.createdMillis(), readStage(words)));
                        tenants.putIfAbsent(name, tenant);
                    }
                },
                (key, stored) -> {
                    var name = TenantName.DEFAULT; // It would get the addresses of a tenant whose name is invalid.
                    if (TenantName.isValid(key)) {
                        name = new TenantName(key);
                    } else {
                        invalidNames.add(key);
                    }
                    tenants.put(name, Tenant.unreadable(name));
                    return labelOf(name.value());
                });
        return List.copyOf(tenants.values());
    }

    private static Label labelOf(String name) {
        return new Label(name, ITEM);
    }

    /** Replaces an unreadable record. It stays reported, because only the next engine serves the tenant. */
    void repair(Tenant tenant) throws Exception {
        if (tenant.name().isDefault()) {
            for (var key : invalidNames) {
                records.delete(key);
            }
        }
        store(tenant);
        unreadable.report(
                UnreadableKind.RECORD,
                tenant.name().value(),
                ITEM,
                "it has been replaced; restart the shard's leader or transfer its leadership");
    }

    private static Tenant read(TenantName name, List<String> words) {
        if (!words.get(0).equals(FORMAT)) {
            throw new IllegalStateException("tenant " + name + " is stored in unsupported format " + words.get(0)
                    + "; this broker supports format " + FORMAT);
        }
        var limits = new EnumMap<Quota, Long>(Quota.class);
        for (var quota : Quota.values()) {
            number(words, quota.parameter()).ifPresent(limit -> limits.put(quota, limit));
        }
        var shard = Math.toIntExact(number(words, SHARD).orElse(0));
        return new Tenant(
                name,
                limits,
                number(words, CREATED).orElse(0),
                shard,
                value(words, SPREAD).isPresent(),
                NameRanges.parse(value(words, RANGES).orElse("")));
    }

    private static DeletionStage readStage(List<String> words) {
        return new DeletionStage(number(words, DELETION).orElse(0));
    }

    private static OptionalLong number(List<String> words, String key) {
        return value(words, key).stream().mapToLong(Long::parseLong).findFirst();
    }

    private static Optional<String> value(List<String> words, String key) {
        return words.stream()
                .filter(word -> word.startsWith(key + "="))
                .map(word -> word.substring(key.length() + 1))
                .findFirst();
    }

    /** Returns whether the text of a stored record stands for a tenant that was deleted. */
    public static boolean isTombstone(String stored) {
        return stored.startsWith(ENDED);
    }

    /** Returns the text of the default tenant's first record, which is not stored until something is changed. */
    public static String ofDefaultTenant() {
        return format(new Tenant(TenantName.DEFAULT, Map.of()), DeletionStage.NONE);
    }

    /** Returns the text of a stored record with another owner, for changing a journal that no engine is using. */
    public static String withOwner(String stored, int shard) {
        return changed(stored, tenant -> tenant.onShard(shard));
    }

    /** Works like {@link #withOwner(String, int)} for a range of the tenant's names. */
    public static String withOwner(String stored, NameRange range, int shard) {
        return changed(stored, tenant -> tenant.withRanges(tenant.ranges().with(range, shard)));
    }

    private static String changed(String stored, UnaryOperator<Tenant> change) {
        var words = List.of(stored.split(" ", -1));
        return isTombstone(stored) ? stored : format(change.apply(read(TenantName.DEFAULT, words)), readStage(words));
    }

    /** Returns the stored stage of this tenant, and never that of another one with the same name. */
    DeletionStage stageOf(Tenant tenant) {
        var stored = stages.get(tenant.name());
        return stored != null && stored.createdMillis() == tenant.createdMillis() ? stored.stage() : DeletionStage.NONE;
    }

    void store(Tenant tenant) throws Exception {
        store(tenant, stageOf(tenant));
    }

    void store(Tenant tenant, DeletionStage stage) throws Exception {
        records.store(tenant.name().value(), format(tenant, stage));
        stages.put(tenant.name(), new StoredStage(tenant.createdMillis(), stage));
    }

    private static String format(Tenant tenant, DeletionStage stage) {
        var words = new StringJoiner(" ").add(FORMAT).add(CREATED + "=" + tenant.createdMillis());
        tenant.limits().forEach((quota, limit) -> words.add(quota.parameter() + "=" + limit));
        if (tenant.shard() != 0) {
            words.add(SHARD + "=" + tenant.shard());
        }
        if (tenant.isSpread()) {
            words.add(SPREAD + "=1");
        }
        if (!tenant.ranges().isEmpty()) {
            words.add(RANGES + "=" + tenant.ranges().text());
        }
        if (stage.isAfter(DeletionStage.NONE)) {
            words.add(DELETION + "=" + stage.number());
        }
        return words.toString();
    }

    /** Deletes a tenant durably. A tombstone is stored first, because a deletion alone is not durable on return. */
    void delete(TenantName name) throws Exception {
        records.store(name.value(), ENDED);
        stages.remove(name);
        records.delete(name.value());
    }

    /** Replaces a tenant's record with a tombstone that stays, so that a delayed adoption can be rejected. */
    void drop(Tenant tenant) throws Exception {
        records.store(tenant.name().value(), ENDED + " " + CREATED + "=" + tenant.createdMillis());
        stages.remove(tenant.name());
        var others = new HashMap<String, Long>();
        records.forEach(
                (key, stored) -> {
                    if (isTombstone(stored) && !key.equals(tenant.name().value())) {
                        others.put(key, createdMillis(stored));
                    }
                },
                (key, stored) -> labelOf(key));
        var surplus = others.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .skip(DROPPED_MAX - 1)
                .toList();
        for (var oldest : surplus) {
            records.delete(oldest.getKey());
        }
    }

    /** Returns whether this tenant, or a later one of the same name, was dropped. */
    boolean wasDropped(Tenant tenant) {
        var key = tenant.name().value();
        return records.find(
                        key,
                        labelOf(key),
                        stored -> isTombstone(stored) && createdMillis(stored) >= tenant.createdMillis(),
                        () -> false)
                .orElse(false);
    }

    private static long createdMillis(String stored) {
        var created = DROPPED.matcher(stored);
        return created.find() ? Long.parseLong(created.group(1)) : 0;
    }

    private record StoredStage(long createdMillis, DeletionStage stage) {}
}
