/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorummq.replication.peer.NodeAddress;
import java.util.UUID;

/**
 * The response to admitting a new node to the cluster: the UUID under which it may join and the endpoint at which the
 * other nodes will contact it.
 */
public record AdmissionResponse(
        String node, @JsonProperty("uuid") UUID member, NodeAddress address) {}
