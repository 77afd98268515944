/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The header that a node sends to a relay port after the {@link RelayHandshake}. The other node sends one
 * {@link RelayResponse}, and only then do the client's bytes follow.
 *
 * <p>The header consists of the length of its body, and the body. A reader ignores the end of a body that is longer than
 * it expects, so fields can be appended without a new version.
 *
 * @param shard the number of the client's shard, or an empty string for shard 0
 * @param client the client, or null for a probe
 */
record RelayRequest(
        String nodeId,
        String shard,
        String acceptor,
        @Nullable ClientIdentity client) {
    /** Twice the JDK's limit for the TLS message that carries a certificate chain. */
    static final int BODY_BYTES_MAX = 64 << 10;

    ByteBuf encode() throws IOException, CertificateException {
        var body = new ByteArrayOutputStream();
        var out = new DataOutputStream(body);
        out.writeUTF(nodeId);
        out.writeUTF(shard);
        out.writeUTF(acceptor);
        out.writeBoolean(client != null);
        if (client != null) {
            write(client, out);
        }
        out.writeBoolean(true); // Release 0.5.0 sends chunks only to a node that asks for them.
        return Unpooled.buffer().writeInt(body.size()).writeBytes(body.toByteArray());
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

    /** Consumes a header, or returns empty if it is incomplete. */
    static Optional<RelayRequest> decode(ByteBuf input) throws RelayRejectedException {
        if (!input.isReadable(Integer.BYTES)) {
            return Optional.empty();
        }
        var length = input.getUnsignedInt(input.readerIndex());
        if (length > BODY_BYTES_MAX) {
            throw new RelayRejectedException(
                    RelayResponse.UNSUPPORTED, "its header has " + length + " bytes; allowed: " + BODY_BYTES_MAX);
        }
        if (!input.isReadable(Integer.BYTES + (int) length)) {
            return Optional.empty();
        }
        try (var in = new ByteBufInputStream(input.skipBytes(Integer.BYTES).readSlice((int) length))) {
            return Optional.of(new RelayRequest(
                    in.readUTF(), in.readUTF(), in.readUTF(), in.readBoolean() ? readClient(in) : null));
        } catch (IOException | CertificateException e) {
            throw new RelayRejectedException(RelayResponse.UNSUPPORTED, "its header is malformed: " + e.getMessage());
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
