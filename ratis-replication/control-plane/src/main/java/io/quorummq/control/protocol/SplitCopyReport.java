/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * One node's copy of the files for a shard split.
 *
 * @param isReady whether so little is left to copy that the source shard can be stopped
 * @param hash the hash of the copy once it is complete and durable, and otherwise empty
 * @param failure the reason why this node cannot create its copy, or empty
 */
public record SplitCopyReport(
        String node, long copiedBytes, long totalBytes, boolean isReady, String hash, String failure) {
    /** Parses a serialized report, or throws {@link IllegalArgumentException}. */
    public static SplitCopyReport parse(byte[] bytes) {
        return of(Json.of(Json.parse(bytes)));
    }

    static SplitCopyReport of(Json json) {
        return new SplitCopyReport(
                json.text("node"),
                json.number("copiedBytes"),
                json.number("totalBytes"),
                json.bool("ready"),
                json.text("hash"),
                json.text("failure"));
    }

    public byte[] bytes() {
        return Json.bytes(members());
    }

    Map<String, Object> members() {
        var members = new LinkedHashMap<String, Object>();
        members.put("node", node);
        members.put("copiedBytes", copiedBytes);
        members.put("totalBytes", totalBytes);
        members.put("ready", isReady);
        members.put("hash", hash);
        members.put("failure", failure);
        return members;
    }
}
