/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.TenantName;
import java.util.HashMap;
import org.jspecify.annotations.Nullable;

/**
 * The part of a shard that its leader proposes for an automatic split.
 *
 * @param range null for the whole tenant
 * @param rate the messages that are enqueued or acknowledged per second in that part
 * @param obstacle why no part can move and what to do, in which case the other components have no meaning
 */
public record SplitProposal(
        TenantName tenant,
        @Nullable NameRange range,
        long queues,
        long rate,
        @Nullable String obstacle) {
    /** The command that requests the proposal. Only nodes send it. */
    public static final String COMMAND = "split-proposal";

    /** A flag argument that asks to divide the message rate instead of the queues. */
    public static final String BY_RATE = "byRate";

    public static SplitProposal none(String obstacle) {
        return new SplitProposal(TenantName.DEFAULT, null, 0, 0, obstacle);
    }

    public String description() {
        return "tenant " + tenant + (range == null ? "" : " (" + range + ")");
    }

    /**
     * Parses a serialized response.
     *
     * @throws IllegalArgumentException if the bytes are not a valid response
     */
    public static SplitProposal parse(byte[] bytes) {
        var json = Json.of(Json.parse(bytes));
        var range = json.textOrNull("range");
        return new SplitProposal(
                new TenantName(json.text("tenant")),
                range == null ? null : NameRange.parse(range),
                json.number("queues"),
                json.number("rate"),
                json.textOrNull("obstacle"));
    }

    public byte[] bytes() {
        var members = new HashMap<String, Object>();
        members.put("tenant", tenant);
        members.put("range", range == null ? null : range.text());
        members.put("queues", queues);
        members.put("rate", rate);
        members.put("obstacle", obstacle);
        return Json.bytes(members);
    }
}
