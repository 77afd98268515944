/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.replication.peer.NodeAddress;
import java.util.LinkedHashMap;
import java.util.UUID;

/**
 * The response to admitting a new node to the cluster: the UUID under which it may join and the endpoint at which the
 * other nodes will contact it.
 */
public record AdmissionResponse(String node, UUID member, NodeAddress address) {
    /**
     * Parses a serialized response.
     *
     * @throws IllegalArgumentException if the bytes are not a valid response
     */
    public static AdmissionResponse parse(byte[] bytes) {
        var members = Json.of(Json.parse(bytes));
        return new AdmissionResponse(
                members.text("node"), UUID.fromString(members.text("uuid")), NodeAddress.of(members.text("address")));
    }

    public byte[] bytes() {
        var members = new LinkedHashMap<String, Object>();
        members.put("node", node);
        members.put("uuid", member.toString());
        members.put("address", address.toString());
        return Json.bytes(members);
    }
}
