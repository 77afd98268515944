/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.artemis.part.KeyValueRecords;
import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import java.util.EnumMap;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Supplier;
import org.apache.activemq.artemis.core.persistence.StorageManager;

/** The stored form of tenants: the number of the format, then {@code maxQps=100} for each limit, with blanks between. */
final class TenantRecords {
    private static final String FORMAT = "1";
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
            throw new IllegalStateException(
                    "tenant " + name + " is stored in format " + words.get(0) + "; this broker knows " + FORMAT);
        }
        var limits = new EnumMap<Quota, Long>(Quota.class);
        for (var quota : Quota.values()) {
            var key = quota.parameter() + "=";
            words.stream()
                    .filter(word -> word.startsWith(key))
                    .forEach(word -> limits.put(quota, Long.parseLong(word.substring(key.length()))));
        }
        return new Tenant(name, limits);
    }

    void store(Tenant tenant) throws Exception {
        var words = new StringJoiner(" ").add(FORMAT);
        tenant.limits().forEach((quota, limit) -> words.add(quota.parameter() + "=" + limit));
        records.store(tenant.name().value(), words.toString());
    }

    /** Durable on return, which a deletion alone is not. */
    void delete(TenantName name) throws Exception {
        records.store(name.value(), ENDED);
        records.delete(name.value());
    }
}
