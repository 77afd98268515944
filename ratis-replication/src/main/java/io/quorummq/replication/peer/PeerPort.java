/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.jspecify.annotations.Nullable;

/**
 * The single port for traffic between nodes, with its services and TLS settings. The Raft server listens on it while it
 * is running, and a {@link StandalonePort} does otherwise.
 *
 * @param tls the TLS files, or null for unencrypted connections
 */
public record PeerPort(
        PeerServiceRegistry services, @Nullable TlsFiles tls) {
    /**
     * The shortest permitted keep-alive interval. It must be below the one that {@link GrpcPeerClient} uses, or gRPC would
     * treat those keep-alives as an attack.
     */
    private static final long KEEP_ALIVE_SECONDS_MIN = 5;

    /**
     * Returns the parameters that make the Raft server listen with our services and TLS, and accept only messages
     * addressed to this member. Reads the TLS files.
     *
     * @throws IOException if a TLS file cannot be read; the message names the file
     */
    public Parameters raftParameters(UUID self) throws IOException {
        ListenerOwnerFilter.install();
        var parameters = new Parameters();
        var config = tls == null ? null : tls.config();
        var links = new LinkTransport(config);
        parameters.put(LinkTransport.class.getName(), links, LinkTransport.class);
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (builder, types) -> withServices(builder)
                        .protocolNegotiator(links.acceptor())
                        .intercept(new RecipientCheckInterceptor(self))
                        .callExecutor(new InlineCallExecutorSupplier()));
        if (config != null) {
            GrpcConfigKeys.TLS.setConf(parameters, config);
            GrpcConfigKeys.Server.setTlsConf(parameters, config);
            GrpcConfigKeys.Client.setTlsConf(parameters, config);
            GrpcConfigKeys.Admin.setTlsConf(parameters, config);
        }
        return parameters;
    }

    /**
     * Listens with only the peer services while the Raft server is not running. The result must be closed before the
     * Raft server opens.
     */
    public StandalonePort listen(NodeAddress address) throws IOException {
        return new StandalonePort(this, address);
    }

    NettyServerBuilder withServices(NettyServerBuilder builder) {
        return builder.addService(services.definition())
                .permitKeepAliveTime(KEEP_ALIVE_SECONDS_MIN, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true);
    }
}
