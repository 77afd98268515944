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
 * Provides links: connections on the peer port that carry plain frames instead of gRPC, for messages that are sent
 * thousands of times a second. The client sends {@link #GREETING} and the server echoes it. The TLS handshake follows
 * if TLS is enabled, and then the frames, each a four-byte length and a protobuf message.
 */
public final class LinkTransport {
    /**
     * The first bytes on a link. Neither HTTP/2 nor TLS starts with the same first byte, and the last byte is the
     * format version.
     */
    static final long GREETING =
            ByteBuffer.wrap("QMQLINK1".getBytes(StandardCharsets.US_ASCII)).getLong();

    static final int FRAME_BYTES_MAX = 8 << 20;

    private final @Nullable SslContext forServer;
    private final @Nullable SslContext forClient;
    private volatile LinkService service = frame -> {
        throw new IOException(
                "this node does not serve replication links (direct connections for Raft log entries) yet");
    };

    /**
     * Handles the frames of a link. Frames are passed in order, and may be responded to in any order. A failure closes
     * the link.
     */
    public interface LinkService {
        CompletableFuture<? extends MessageLite> handle(byte[] frame) throws IOException;
    }

    /**
     * Creates the transport.
     *
     * @param tls the TLS configuration, or null for unencrypted connections
     */
    LinkTransport(@Nullable GrpcTlsConfig tls) {
        forServer = tls == null ? null : GrpcUtil.buildSslContextForServer(tls);
        forClient = tls == null ? null : GrpcUtil.buildSslContextForClient(tls);
    }

    /** Returns the instance that belongs to the Raft server with these parameters. */
    public static LinkTransport of(Parameters parameters) {
        return parameters.getNonNull(LinkTransport.class.getName(), LinkTransport.class);
    }

    public void serve(LinkService now) {
        service = now;
    }

    /** Returns a new link that is not yet connected. */
    public LinkClient to(NodeAddress address) {
        return new LinkClient(
                address,
                forClient == null ? null : ((JdkSslContext) forClient).context().getSocketFactory());
    }

    LinkAcceptor acceptor() {
        return new LinkAcceptor(forServer, frame -> service.handle(frame));
    }
}
