/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The header with which a node opens a connection to a relay port. The other node sends one {@link RelayResponse}, and
 * only then do the client's bytes follow.
 *
 * <p>The header consists of the four bytes {@code QMQR}, a version byte, the SHA-256 digest that proves knowledge of
 * the cluster id, the length of the body, and the body. A reader ignores the end of a body that is longer than it
 * expects, so fields can be appended without a new version.
 *
 * @param shard the shard that the client wants, or an empty string for the default shard
 * @param client the client, or null for a probe
 */
record RelayRequest(
        String nodeId,
        String shard,
        String acceptor,
        @Nullable ClientIdentity client) {
    /** Twice the JDK's limit for the TLS message that carries a certificate chain. */
    static final int BODY_BYTES_MAX = 64 << 10;

    private static final int MAGIC = 0x514D5152;
    private static final int VERSION = 1;
    private static final int PROOF_BYTES = 32;
    private static final int PREFIX_BYTES = Integer.BYTES + 1 + PROOF_BYTES + Integer.BYTES;

    /** Thrown for a header that must be rejected. */
    static final class RejectedException extends Exception {
        private static final long serialVersionUID = 1;

        private final RelayResponse response;

        RejectedException(RelayResponse response, String reason) {
            super(reason);
            this.response = response;
        }

        RelayResponse response() {
            return response;
        }
    }

    /** Returns the proof of membership. The id itself is not sent, because it also gives access to the Raft port. */
    static byte[] proofOf(UUID clusterId) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(("relay " + clusterId).getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    ByteBuf encode(byte[] proof) throws IOException, CertificateException {
        var body = new ByteArrayOutputStream();
        var out = new DataOutputStream(body);
        out.writeUTF(nodeId);
        out.writeUTF(shard);
        out.writeUTF(acceptor);
        out.writeBoolean(client != null);
        if (client != null) {
            write(client, out);
        }
        return Unpooled.buffer(PREFIX_BYTES + body.size())
                .writeInt(MAGIC)
                .writeByte(VERSION)
                .writeBytes(proof)
                .writeInt(body.size())
                .writeBytes(body.toByteArray());
    }

    private static void write(ClientIdentity client, DataOutput out) throws IOException, CertificateException {
        out.writeUTF(client.address());
        out.writeUTF(client.destination());
        out.writeUTF(Objects.toString(client.proxyVersion(), ""));
        var tls = client.tls();
        out.writeBoolean(tls != null);
        if (tls != null) {
            out.writeUTF(tls.protocol());
            out.writeUTF(tls.cipherSuite());
            out.writeUTF(Objects.toString(tls.serverName(), ""));
            out.writeShort(tls.certificates().size());
            for (var certificate : tls.certificates()) {
                var encoded = certificate.getEncoded();
                out.writeShort(encoded.length);
                out.write(encoded);
            }
        }
    }

    /** Consumes a header, or returns empty if it is incomplete. The body of a non-member is never awaited or parsed. */
    static Optional<RelayRequest> decode(ByteBuf input, byte[] proof) throws RejectedException {
        var header = input.slice();
        if (header.isReadable(Integer.BYTES) && header.readInt() != MAGIC) {
            throw new RejectedException(
                    RelayResponse.UNSUPPORTED,
                    "it does not use the relay protocol. This port is only for the nodes of the cluster");
        }
        if (!input.isReadable(PREFIX_BYTES)) {
            return Optional.empty();
        }
        var version = header.readUnsignedByte();
        if (version != VERSION) {
            throw new RejectedException(
                    RelayResponse.UNSUPPORTED, "it uses version " + version + " of the protocol; allowed: " + VERSION);
        }
        if (!MessageDigest.isEqual(proof, ByteBufUtil.getBytes(header.readSlice(PROOF_BYTES)))) {
            throw new RejectedException(RelayResponse.NOT_A_MEMBER, "it does not know the id of this cluster");
        }
        var length = header.readUnsignedInt();
        if (length > BODY_BYTES_MAX) {
            throw new RejectedException(
                    RelayResponse.UNSUPPORTED, "its header has " + length + " bytes; allowed: " + BODY_BYTES_MAX);
        }
        if (!header.isReadable((int) length)) {
            return Optional.empty();
        }
        try (var in = new ByteBufInputStream(input.skipBytes(PREFIX_BYTES).readSlice((int) length))) {
            return Optional.of(new RelayRequest(
                    in.readUTF(), in.readUTF(), in.readUTF(), in.readBoolean() ? readClient(in) : null));
        } catch (IOException | CertificateException e) {
            throw new RejectedException(RelayResponse.UNSUPPORTED, "its header is malformed: " + e.getMessage());
        }
    }

    private static ClientIdentity readClient(DataInput in) throws IOException, CertificateException {
        return new ClientIdentity(in.readUTF(), in.readUTF(), readOptional(in), in.readBoolean() ? readTls(in) : null);
    }

    private static ClientIdentity.Tls readTls(DataInput in) throws IOException, CertificateException {
        var protocol = in.readUTF();
        var cipherSuite = in.readUTF();
        var serverName = readOptional(in);
        var chain = new ArrayList<X509Certificate>();
        for (var left = in.readUnsignedShort(); left > 0; left--) {
            var encoded = new byte[in.readUnsignedShort()];
            in.readFully(encoded);
            chain.add((X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded)));
        }
        return new ClientIdentity.Tls(protocol, cipherSuite, serverName, chain);
    }

    private static @Nullable String readOptional(DataInput in) throws IOException {
        var text = in.readUTF();
        return text.isEmpty() ? null : text;
    }
}
