/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.JdkSslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/**
 * Connections on the port between nodes that carry frames instead of gRPC, for what is sent thousands of times a second. The caller
 * begins with {@link #GREETING} and gets it back; then comes TLS where the nodes speak it, then frames: a length of four bytes and a
 * protobuf message.
 */
public final class Links {
    /** Neither HTTP/2 nor TLS begins with its first byte; the last is the number of this format. */
    static final long GREETING =
            ByteBuffer.wrap("QMQLINK1".getBytes(StandardCharsets.US_ASCII)).getLong();

    static final int FRAME_BYTES_MAX = 8 << 20;

    private final @Nullable SslContext forServer;
    private final @Nullable SslContext forClient;
    private volatile Service service = frame -> {
        throw new IOException("this node does not serve replication links yet");
    };

    /** Is handed the frames of a link in their order, and answers them in any. A failure ends the link. */
    public interface Service {
        CompletableFuture<? extends MessageLite> answer(byte[] frame) throws IOException;
    }

    /** @param tls null: connections in the clear */
    Links(@Nullable GrpcTlsConfig tls) {
        forServer = tls == null ? null : GrpcUtil.buildSslContextForServer(tls);
        forClient = tls == null ? null : GrpcUtil.buildSslContextForClient(tls);
    }

    /** Those of the server that has these parameters. */
    public static Links of(Parameters parameters) {
        return parameters.getNonNull(Links.class.getName(), Links.class);
    }

    public void serve(Service now) {
        service = now;
    }

    /** A link that is not connected yet. */
    public Link to(NodeAddress address) {
        return new Link(
                address,
                forClient == null ? null : ((JdkSslContext) forClient).context().getSocketFactory());
    }

    LinkAcceptor acceptor() {
        return new LinkAcceptor(forServer, frame -> service.answer(frame));
    }
}
