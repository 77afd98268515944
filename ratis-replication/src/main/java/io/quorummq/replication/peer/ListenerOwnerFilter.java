/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import io.quorummq.core.socket.SocketOwners;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.ClientTransportFilter;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.InternalConfigurator;
import org.apache.ratis.thirdparty.io.grpc.InternalConfiguratorRegistry;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Fails a gRPC connection without TLS before its first call, if another local user has accepted it. */
final class ListenerOwnerFilter extends ClientTransportFilter implements InternalConfigurator {
    private ListenerOwnerFilter() {}

    /** Applies the filter to all later channels of Ratis' copy of gRPC, because Ratis does not expose its builders. */
    static synchronized void install() {
        if (!InternalConfiguratorRegistry.wasSetConfiguratorsCalled()) {
            InternalConfiguratorRegistry.setConfigurators(List.of(new ListenerOwnerFilter()));
        }
    }

    @Override
    public void configureChannelBuilder(ManagedChannelBuilder<?> builder) {
        builder.addTransportFilter(this);
    }

    @Override
    public Attributes transportReady(Attributes connection) {
        if (connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION) == null) {
            try {
                SocketOwners.requireTrustedPeer(
                        connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                        connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
            } catch (IOException e) {
                throw Status.UNAVAILABLE
                        .withDescription(e.getMessage())
                        .withCause(e)
                        .asRuntimeException();
            }
        }
        return connection;
    }
}
