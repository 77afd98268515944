/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit.runtime;

import io.quorummq.config.Port;
import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.junit.spi.ClientSettings;
import io.quorummq.junit.spi.NodeEndpoints;
import java.util.function.Function;

/** Converts the product's descriptions of endpoints to the types that the application's class loader knows. */
final class EndpointConverter {
    private EndpointConverter() {}

    static ClientSettings clientSettings(ClusterEndpoints cluster) {
        return new ClientSettings(
                cluster.credential().secretId(),
                cluster.credential().secretKey(),
                cluster.adapterUri(),
                cluster.coreUri(),
                cluster.amqpUri(),
                cluster.openWireUri());
    }

    static NodeEndpoints nodeEndpoints(Function<Port, String> at) {
        return new NodeEndpoints(at.apply(Port.CORE), at.apply(Port.AMQP), at.apply(Port.CMQ), at.apply(Port.ADMIN));
    }
}
