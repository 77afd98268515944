/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.identity;

import java.util.LinkedHashMap;
import java.util.UUID;

/**
 * The request with which a founding node of a new cluster asks another node to approve and record its first start. A
 * random value (nonce) tells a retry apart from a new start after data loss.
 *
 * @param begins the hash of the initial files that were restored from a backup, or
 *     {@value IdentityFiles#WITH_NOTHING} if there are none
 * @param asked the label of the intended recipient, so that a response from a wrong endpoint does not count as
 *     agreement
 */
record FormationRequest(UUID clusterId, String label, UUID member, UUID nonce, String begins, String asked) {
    static FormationRequest parse(String text) {
        var values = KeyValueParser.parse("cluster formation request", text);
        var request = new FormationRequest(
                values.uuid("cluster.id"),
                values.label("node.id"),
                values.uuid("node.uuid"),
                values.uuid("nonce"),
                values.text("begins"),
                values.label("asked"));
        values.rejectUnknownKeys();
        return request;
    }

    String text() {
        var values = new LinkedHashMap<String, String>();
        values.put("cluster.id", clusterId.toString());
        values.put("node.id", label);
        values.put("node.uuid", member.toString());
        values.put("nonce", nonce.toString());
        values.put("begins", begins);
        values.put("asked", asked);
        return KeyValueParser.text("", values);
    }
}
