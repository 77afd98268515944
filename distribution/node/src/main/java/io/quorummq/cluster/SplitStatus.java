/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cluster;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The state of a shard split, which moves a tenant from the source shard to a new one.
 *
 * @param number counts the splits of the cluster, including the cancelled ones
 * @param reason why the split was cancelled, or empty
 * @param copies the reports of the nodes that responded; empty unless the split is planned or copying
 */
public record SplitStatus(
        long number,
        String tenant,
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
                Math.toIntExact(json.number("source")),
                Math.toIntExact(json.number("target")),
                SplitStep.parse(json.text("step")),
                json.text("reason"),
                json.objects("copies").stream().map(SplitCopyReport::of).toList());
    }

    public byte[] bytes() {
        return Json.bytes(members());
    }

    Map<String, Object> members() {
        var members = new LinkedHashMap<String, Object>();
        members.put("number", number);
        members.put("tenant", tenant);
        members.put("source", source);
        members.put("target", target);
        members.put("step", step);
        members.put("reason", reason);
        members.put("copies", copies.stream().map(SplitCopyReport::members).toList());
        return members;
    }
}
