/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.core.tenant.UsageReport;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The reports that one shard sends to another about the tenants that they share. */
public record UsageListing(List<UsageReport> reports) {
    /** Makes a defensive copy of the list. */
    public UsageListing {
        reports = List.copyOf(reports);
    }

    /**
     * Parses a serialized listing.
     *
     * @throws IllegalArgumentException if the bytes are not valid
     */
    public static UsageListing parse(byte[] bytes) {
        return new UsageListing(Json.of(Json.parse(bytes)).objects("reports").stream()
                .map(UsageListing::report)
                .toList());
    }

    private static UsageReport report(Json one) {
        var requests = new EnumMap<TrafficClass, Double>(TrafficClass.class);
        for (var traffic : TrafficClass.values()) {
            requests.put(traffic, rate(one, traffic.name()));
        }
        return new UsageReport(
                new TenantName(one.text("name")),
                one.number("created"),
                Math.toIntExact(one.number("shard")),
                TenantListing.quotas(one, Quota::parameter),
                TenantListing.quotas(one, Quota::noun),
                new UsageReport.Rates(requests, rate(one, "byteRate")));
    }

    private static double rate(Json one, String member) {
        return Objects.requireNonNullElse(one.doubleOrNull(member), 0.0);
    }

    public byte[] bytes() {
        return Json.bytes(
                Map.of("reports", reports.stream().map(UsageListing::members).toList()));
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
