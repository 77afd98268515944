/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.tenant;

import io.quorummq.core.artemis.extension.KeyValueRecords;
import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import java.util.EnumMap;
import java.util.List;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.function.Supplier;
import org.apache.activemq.artemis.core.persistence.StorageManager;

/**
 * Stores tenants as text records. A record consists of the format number, {@code created=MILLIS} and one entry such as
 * {@code maxQps=100} per limit, separated by spaces.
 */
final class TenantRecords {
    private static final String FORMAT = "1";
    private static final String CREATED = "created";
    private static final String ENDED = "ended";

    private final KeyValueRecords records;

    TenantRecords(Supplier<StorageManager> storage) {
        records = new KeyValueRecords("quorummq.tenant", storage);
    }

    List<Tenant> all() {
        return records.all().entrySet().stream()
                .filter(stored -> !stored.getValue().equals(ENDED))
                .map(stored -> read(
                        new TenantName(stored.getKey()),
                        List.of(stored.getValue().split(" ", -1))))
                .toList();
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
        return new Tenant(name, limits, number(words, CREATED).orElse(0));
    }

    private static OptionalLong number(List<String> words, String key) {
        return words.stream()
                .filter(word -> word.startsWith(key + "="))
                .mapToLong(word -> Long.parseLong(word.substring(key.length() + 1)))
                .findFirst();
    }

    void store(Tenant tenant) throws Exception {
        var words = new StringJoiner(" ").add(FORMAT).add(CREATED + "=" + tenant.createdMillis());
        tenant.limits().forEach((quota, limit) -> words.add(quota.parameter() + "=" + limit));
        records.store(tenant.name().value(), words.toString());
    }

    /** Deletes a tenant durably. A tombstone is stored first, because a deletion alone is not durable on return. */
    void delete(TenantName name) throws Exception {
        records.store(name.value(), ENDED);
        records.delete(name.value());
    }
}
