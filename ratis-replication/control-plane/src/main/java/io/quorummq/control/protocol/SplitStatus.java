/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.core.tenant.NameRange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state of a shard split, which moves a tenant or a range of its names from the source shard to a new one.
 *
 * @param number counts the splits of the cluster, including the cancelled ones
 * @param range the names that move, or empty if the whole tenant moves
 * @param reason why the split was cancelled, or empty
 * @param copies the reports of the nodes that responded; empty unless the split is planned or copying
 */
public record SplitStatus(
        long number,
        String tenant,
        Optional<NameRange> range,
        int source,
        int target,
        SplitStep step,
        String reason,
        List<SplitCopyReport> copies) {
    public SplitStatus {
        copies = List.copyOf(copies);
    }

    /** Parses a serialized response, or throws {@link IllegalArgumentException}. */
    public static SplitStatus parse(byte[] bytes) {
        return of(Json.of(Json.parse(bytes)));
    }

    static SplitStatus of(Json json) {
        return new SplitStatus(
                json.number("number"),
                json.text("tenant"),
                Optional.ofNullable(json.objectOrNull("range")).map(ShardListing.Range::namesIn),
                Math.toIntExact(json.number("source")),
                Math.toIntExact(json.number("target")),
                SplitStep.parse(json.text("step")),
                json.text("reason"),
                json.objects("copies").stream().map(SplitCopyReport::of).toList());
    }

    /** Describes what moves, for example {@code acme} or {@code acme (names with prefix orders)}. */
    public String subject() {
        return tenant + range.map(names -> " (" + names + ")").orElse("");
    }

    public byte[] bytes() {
        return Json.bytes(members());
    }

    Map<String, Object> members() {
        var members = new LinkedHashMap<String, Object>();
        members.put("number", number);
        members.put("tenant", tenant);
        range.ifPresent(names -> members.put("range", ShardListing.Range.bounds(names)));
        members.put("source", source);
        members.put("target", target);
        members.put("step", step);
        members.put("reason", reason);
        members.put("copies", copies.stream().map(SplitCopyReport::members).toList());
        return members;
    }
}
