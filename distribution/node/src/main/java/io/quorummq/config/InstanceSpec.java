/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.credential.Credential;
import io.quorummq.replication.identity.BootstrapToken;
import io.quorummq.replication.identity.ClusterConfiguration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Specifies what is written to a new instance directory when it is created.
 *
 * @param token the bootstrap token; null for a node that joins later and must be admitted
 * @param credentials the initial credentials of the cluster; the replicated credentials take precedence as soon as
 *     the node has them
 */
record InstanceSpec(
        ClusterConfiguration cluster,
        @Nullable BootstrapToken token,
        String brokerXml,
        String logConfiguration,
        List<Credential> credentials) {
    InstanceSpec {
        credentials = List.copyOf(credentials);
    }
}
