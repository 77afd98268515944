/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.tenant.NameRanges;
import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants.TenantStatistics;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * The tenant records that shards exchange.
 *
 * @param statistics the usage of the tenants' parts that the sender owns, if it was requested
 */
public record TenantListing(List<Tenant> records, List<TenantStatistics> statistics) {
    private static final String REJECTION = "rejection";

    /** Makes defensive copies of the lists. */
    public TenantListing {
        records = List.copyOf(records);
        statistics = List.copyOf(statistics);
    }

    public static TenantListing of(List<Tenant> records) {
        return new TenantListing(records, List.of());
    }

    /** Returns the response of a shard that rejects a change of a tenant with 4000/10110. */
    public static byte[] rejection(CmqException error) {
        return Json.bytes(Map.of(REJECTION, String.valueOf(error.getMessage())));
    }

    /**
     * Parses a serialized listing.
     *
     * @throws CmqException if the bytes are a {@link #rejection}
     * @throws IllegalArgumentException if the bytes are not valid
     */
    public static TenantListing parse(byte[] bytes) {
        var json = Json.of(Json.parse(bytes));
        var rejection = json.textOrNull(REJECTION);
        if (rejection != null) {
            throw CmqError.PARAMETERS_ERROR.withText(rejection);
        }
        return new TenantListing(
                json.objects("records").stream().map(TenantListing::tenant).toList(),
                json.objects("statistics").stream()
                        .map(one -> new TenantStatistics(
                                tenant(one), quotas(one, Quota::noun), one.number("messages"), one.number("throttled")))
                        .toList());
    }

    private static Tenant tenant(Json one) {
        return new Tenant(
                new TenantName(one.text("name")),
                quotas(one, Quota::parameter),
                one.number("created"),
                Math.toIntExact(one.number("shard")),
                one.number("spread", 0) == 1,
                NameRanges.parse(Objects.requireNonNullElse(one.textOrNull("ranges"), "")));
    }

    static Map<Quota, Long> quotas(Json one, Function<Quota, String> member) {
        var values = new EnumMap<Quota, Long>(Quota.class);
        for (var quota : Quota.values()) {
            values.put(quota, one.number(member.apply(quota), Long.MIN_VALUE));
        }
        values.values().removeIf(value -> value == Long.MIN_VALUE);
        return values;
    }

    public byte[] bytes() {
        return Json.bytes(Map.of(
                "records", records.stream().map(TenantListing::members).toList(),
                "statistics", statistics.stream().map(TenantListing::members).toList()));
    }

    private static Map<String, Object> members(Tenant tenant) {
        var members = new LinkedHashMap<String, Object>();
        members.put("name", tenant.name().value());
        members.put("created", tenant.createdMillis());
        members.put("shard", tenant.shard());
        if (tenant.isSpread()) {
            members.put("spread", 1);
            members.put("ranges", tenant.ranges().text());
        }
        tenant.limits().forEach((quota, limit) -> members.put(quota.parameter(), limit));
        return members;
    }

    private static Map<String, Object> members(TenantStatistics statistics) {
        var members = members(statistics.tenant());
        statistics.used().forEach((quota, used) -> members.put(quota.noun(), used));
        members.put("messages", statistics.messages());
        members.put("throttled", statistics.throttled());
        return members;
    }
}
