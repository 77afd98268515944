/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.util.List;
import java.util.Map;

/** The configuration revisions that the cluster keeps, without their XML. The one in effect comes first. */
public record ConfigHistory(List<ConfigRevision> revisions) {
    public ConfigHistory {
        revisions = List.copyOf(revisions);
    }

    /**
     * Parses a serialized response.
     *
     * @throws IllegalArgumentException if the bytes are not a valid response
     */
    public static ConfigHistory parse(byte[] bytes) {
        return new ConfigHistory(Json.of(Json.parse(bytes)).objects("revisions").stream()
                .map(header -> ConfigRevision.of(header, ""))
                .toList());
    }

    /** Returns the members of the JSON form. */
    public Map<String, Object> members() {
        return Map.of(
                "revisions", revisions.stream().map(ConfigRevision::header).toList());
    }

    public byte[] bytes() {
        return Json.bytes(members());
    }
}
