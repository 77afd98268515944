/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.ErrorDetails;
import io.quorummq.core.tenant.NameRanges;
import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants.TenantStatistics;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The tenant records that shards exchange.
 *
 * @param statistics the usage of the tenants' parts that the sender owns, if it was requested
 * @param rejection why the sender rejects a change of a tenant, which is error 4000/10110 for the client
 * @param details the {@linkplain ErrorDetails#members details} of that error, or nothing if the sender had another error
 */
public record TenantListing(
        List<Tenant> records,
        List<TenantStatistics> statistics,
        @Nullable String rejection,
        Map<String, String> details) {
    private static final String REJECTION = "rejection";

    /** Makes defensive copies of the lists. */
    public TenantListing {
        records = List.copyOf(records);
        statistics = List.copyOf(statistics);
    }

    public static TenantListing of(List<Tenant> records) {
        return new TenantListing(records, List.of(), null, Map.of());
    }

    /** Returns the response of a shard that rejects a change of a tenant. */
    public static TenantListing rejecting(CmqException error) {
        return new TenantListing(
                List.of(),
                List.of(),
                error.details().text(),
                error.error() == CmqError.PARAMETERS_ERROR ? error.details().members() : Map.of());
    }

    /** Returns this listing, or throws {@link CmqException} if it is a rejection. */
    public TenantListing orThrow() {
        if (rejection != null) {
            var text = rejection;
            throw new CmqException(ErrorDetails.of(text, details)
                    .orElseGet(() -> ErrorDetails.ofText(CmqError.PARAMETERS_ERROR, text)));
        }
        return this;
    }

    /** The names of the members depend on the quotas, so they are mapped by hand. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static TenantListing fromJson(JsonNode json) {
        return new TenantListing(
                json.path("records").valueStream().map(TenantListing::tenant).toList(),
                json.path("statistics")
                        .valueStream()
                        .map(one -> new TenantStatistics(
                                tenant(one),
                                quotas(one, Quota::noun),
                                JsonMembers.number(one, "messages"),
                                JsonMembers.number(one, "throttled")))
                        .toList(),
                json.path(REJECTION).textValue(),
                json.path(ErrorDetails.MEMBER)
                        .propertyStream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, member -> member.getValue().asText())));
    }

    private static Tenant tenant(JsonNode one) {
        return new Tenant(
                new TenantName(JsonMembers.text(one, "name")),
                quotas(one, Quota::parameter),
                JsonMembers.number(one, "created"),
                Math.toIntExact(JsonMembers.number(one, "shard")),
                one.path("spread").asInt() == 1,
                NameRanges.parse(one.path("ranges").asText()));
    }

    static Map<Quota, Long> quotas(JsonNode one, Function<Quota, String> member) {
        var values = new EnumMap<Quota, Long>(Quota.class);
        for (var quota : Quota.values()) {
            if (one.hasNonNull(member.apply(quota))) {
                values.put(quota, JsonMembers.number(one, member.apply(quota)));
            }
        }
        return values;
    }

    @JsonValue
    Map<String, Object> toJson() {
        if (rejection != null) {
            return details.isEmpty()
                    ? Map.of(REJECTION, rejection)
                    : Map.of(REJECTION, rejection, ErrorDetails.MEMBER, details);
        }
        return Map.of(
                "records", records.stream().map(TenantListing::members).toList(),
                "statistics", statistics.stream().map(TenantListing::members).toList());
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
