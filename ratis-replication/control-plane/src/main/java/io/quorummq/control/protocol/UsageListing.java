/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.core.tenant.UsageReport;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The reports that one shard sends to another about the tenants that they share. */
public record UsageListing(List<UsageReport> reports) {
    /** Makes a defensive copy of the list. */
    public UsageListing {
        reports = List.copyOf(reports);
    }

    /** The names of the members depend on the quotas, so they are mapped by hand. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static UsageListing fromJson(JsonNode json) {
        return new UsageListing(
                json.path("reports").valueStream().map(UsageListing::report).toList());
    }

    private static UsageReport report(JsonNode one) {
        var requests = new EnumMap<TrafficClass, Double>(TrafficClass.class);
        for (var traffic : TrafficClass.values()) {
            requests.put(traffic, one.path(traffic.name()).asDouble());
        }
        return new UsageReport(
                new TenantName(JsonMembers.text(one, "name")),
                JsonMembers.number(one, "created"),
                Math.toIntExact(JsonMembers.number(one, "shard")),
                TenantListing.quotas(one, Quota::parameter),
                TenantListing.quotas(one, Quota::noun),
                new UsageReport.Rates(requests, one.path("byteRate").asDouble()));
    }

    @JsonValue
    Map<String, Object> toJson() {
        return Map.of("reports", reports.stream().map(UsageListing::members).toList());
    }

    private static Map<String, Object> members(UsageReport report) {
        var members = new LinkedHashMap<String, Object>();
        members.put("name", report.tenant().value());
        members.put("created", report.createdMillis());
        members.put("shard", report.shard());
        report.limits().forEach((quota, limit) -> members.put(quota.parameter(), limit));
        report.used().forEach((quota, used) -> members.put(quota.noun(), used));
        report.rates().requests().forEach((traffic, rate) -> members.put(traffic.name(), rate));
        members.put("byteRate", report.rates().bytes());
        return members;
    }
}
