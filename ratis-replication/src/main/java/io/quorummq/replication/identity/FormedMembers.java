/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.identity;

import io.quorummq.core.file.DurableFile;
import java.util.Map;
import java.util.UUID;

/**
 * Records on disk the random value (nonce) that each other founding node presented at its first start. A node that
 * later presents a different one has lost its data and must not rejoin under its old identity.
 */
final class FormedMembers {
    private static final int VERSION = 1;
    private static final String MEMBER = "member.";
    private static final String COMMENT =
            "Which members were formed, and by which nonce: one that comes with another has lost its data.";

    private final DurableFile file;

    FormedMembers(DurableFile file) {
        this.file = file;
    }

    /**
     * Records the member's nonce, and returns false if a different nonce was recorded for it before. When this returns
     * true, the nonce is on disk.
     */
    synchronized boolean remember(UUID member, UUID nonce) {
        var known = file.read().map(this::parse).orElse(Map.of());
        var before = known.get(member.toString());
        if (before != null) {
            return before.equals(nonce);
        }
        var values = KeyValueParser.ofVersion(VERSION);
        known.forEach((uuid, earlier) -> values.put(MEMBER + uuid, earlier.toString()));
        values.put(MEMBER + member, nonce.toString());
        file.write(KeyValueParser.text(COMMENT, values));
        return true;
    }

    private Map<String, UUID> parse(String text) {
        var values = KeyValueParser.parse(file.toString(), text).upToVersion(VERSION);
        var members = values.all(MEMBER, "a uuid", UUID::fromString);
        values.rejectUnknownKeys();
        return members;
    }
}
