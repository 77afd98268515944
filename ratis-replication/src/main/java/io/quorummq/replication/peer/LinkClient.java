/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import io.quorummq.core.socket.SocketOwners;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client end of a connection of {@link LinkTransport}, which carries plain frames between nodes instead of gRPC.
 * One thread at a time may send, one may receive, and any thread may close it.
 */
public final class LinkClient implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LinkClient.class);
    private static final int CONNECT_MILLIS_MAX = 10_000;

    private final NodeAddress address;
    private final @Nullable SSLSocketFactory tls;
    private final Socket socket = new Socket(Proxy.NO_PROXY);
    private DataInputStream in = new DataInputStream(InputStream.nullInputStream());
    private OutputStream out = OutputStream.nullOutputStream();
    private byte[] frame = new byte[0];
    private int bufferedBytesMax;

    LinkClient(NodeAddress address, @Nullable SSLSocketFactory tls) {
        this.address = address;
        this.tls = tls;
    }

    /**
     * Connects, and blocks until frames can be sent.
     *
     * @param silenceMax the read timeout, after which {@link #receive} fails
     * @throws IOException if connecting fails, including when the other node runs a version that does not support
     *     links
     */
    public void connect(Duration silenceMax) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(CONNECT_MILLIS_MAX);
        socket.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_MILLIS_MAX);
        new DataOutputStream(socket.getOutputStream()).writeLong(LinkTransport.GREETING);
        if (new DataInputStream(socket.getInputStream()).readLong() != LinkTransport.GREETING) {
            throw new IOException(
                    address
                            + " does not support replication links (direct connections for Raft log entries); gRPC is used instead");
        }
        if (tls == null) {
            SocketOwners.requireTrustedPeer(socket.getLocalSocketAddress(), socket.getRemoteSocketAddress());
        }
        var spoken = tls == null ? socket : secured(tls);
        socket.setSoTimeout(Math.toIntExact(silenceMax.toMillis()));
        in = new DataInputStream(new BufferedInputStream(spoken.getInputStream()));
        out = spoken.getOutputStream();
    }

    private Socket secured(SSLSocketFactory factory) throws IOException {
        var secure = (SSLSocket) factory.createSocket(socket, address.host(), address.port(), true);
        var parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        return secure;
    }

    /**
     * Returns whether this many bytes can be sent without blocking, provided that the other node has read everything
     * before them.
     */
    public boolean canSendWithoutBlocking(int bytes) throws IOException {
        if (bytes > bufferedBytesMax) {
            // The send buffer grows with use. The other half is left for the operating system's overhead and for TLS.
            bufferedBytesMax = socket.getSendBufferSize() / 2;
        }
        return bytes <= bufferedBytesMax;
    }

    /** Sends a message. Blocks while the other node is not reading, until this link is closed. */
    public void send(MessageLite message) throws IOException {
        var size = message.getSerializedSize();
        if (frame.length < Integer.BYTES + size) {
            frame = new byte[Integer.BYTES + size];
        }
        ByteBuffer.wrap(frame).putInt(size);
        message.writeTo(CodedOutputStream.newInstance(frame, Integer.BYTES, size));
        out.write(frame, 0, Integer.BYTES + size);
    }

    public byte[] receive() throws IOException {
        var received = allocateFrame(in.readInt());
        in.readFully(received);
        return received;
    }

    static byte[] allocateFrame(int frameBytes) throws IOException {
        if (frameBytes < 0 || frameBytes > LinkTransport.FRAME_BYTES_MAX) {
            throw new IOException(
                    "invalid frame size of " + frameBytes + " bytes; the maximum is " + LinkTransport.FRAME_BYTES_MAX);
        }
        return new byte[frameBytes];
    }

    public boolean isClosed() {
        return socket.isClosed();
    }

    /** Closes the socket without the TLS close handshake, which could block on the other node. */
    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("Failed to close the replication link to {}", address, e);
        }
    }
}
