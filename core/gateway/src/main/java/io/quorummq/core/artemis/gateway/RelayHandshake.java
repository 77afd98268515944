/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.util.NetUtil;
import io.quorummq.core.Digests;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.UUID;

/**
 * The exchange in which two nodes prove to each other that they know the cluster id, without revealing it.
 *
 * <ol>
 *   <li>The caller sends the four bytes {@code QMQR}, a version byte and a nonce.
 *   <li>The relay port sends the byte {@code C}, its own nonce and its proof.
 *   <li>The caller sends its proof, followed by the {@link RelayRequest}.
 * </ol>
 *
 * <p>A proof is an HMAC of the sender's role and both nonces, so it cannot be replayed. Without TLS it also covers the
 * address of the relay port, so that a process on another port cannot pass the exchange on and take over the
 * connection. An instance serves one side of one connection.
 */
final class RelayHandshake {
    private static final int MAGIC = 0x514D5152;
    private static final int VERSION = 1;
    private static final byte CHALLENGE = 'C';
    private static final int NONCE_BYTES = 16;
    private static final int PROOF_BYTES = 32;
    private static final String ALGORITHM = "HmacSHA256";
    private static final SecureRandom RANDOM = new SecureRandom();

    private final UUID clusterId;
    private final String endpoint;
    private final byte[] callerNonce = new byte[NONCE_BYTES];
    private final byte[] listenerNonce = new byte[NONCE_BYTES];

    RelayHandshake(RelaySettings settings, InetSocketAddress relayPort) {
        this.clusterId = settings.clusterId();
        this.endpoint = settings.tls() == null
                ? NetUtil.toAddressString(relayPort.getAddress()) + ":" + relayPort.getPort()
                : "";
    }

    /** Returns the caller's first message. */
    ByteBuf greeting() {
        RANDOM.nextBytes(callerNonce);
        return Unpooled.buffer().writeInt(MAGIC).writeByte(VERSION).writeBytes(callerNonce);
    }

    /** Consumes the caller's greeting and returns the challenge, or returns empty if the greeting is incomplete. */
    Optional<ByteBuf> challenge(ByteBuf input) throws RelayRejectedException {
        if (input.isReadable(Integer.BYTES) && input.getInt(input.readerIndex()) != MAGIC) {
            throw new RelayRejectedException(
                    RelayResponse.UNSUPPORTED,
                    "it does not use the relay protocol. This port is only for the nodes of the cluster");
        }
        if (!input.isReadable(Integer.BYTES + 1 + NONCE_BYTES)) {
            return Optional.empty();
        }
        var version = input.skipBytes(Integer.BYTES).readUnsignedByte();
        if (version != VERSION) {
            throw new RelayRejectedException(
                    RelayResponse.UNSUPPORTED, "it uses version " + version + " of the protocol; allowed: " + VERSION);
        }
        input.readBytes(callerNonce);
        RANDOM.nextBytes(listenerNonce);
        return Optional.of(
                Unpooled.buffer().writeByte(CHALLENGE).writeBytes(listenerNonce).writeBytes(proof("listener")));
    }

    /** Consumes the challenge and returns the caller's proof, or returns empty if the challenge is incomplete. */
    Optional<ByteBuf> answer(ByteBuf input) throws IOException {
        if (input.getByte(input.readerIndex()) != CHALLENGE) {
            throw new IOException(RelayResponse.UNSUPPORTED.meaning());
        }
        if (!input.isReadable(1 + NONCE_BYTES + PROOF_BYTES)) {
            return Optional.empty();
        }
        input.skipBytes(1).readBytes(listenerNonce);
        if (!readProof(input, "listener")) {
            throw new IOException(RelayResponse.NOT_A_MEMBER.meaning());
        }
        return Optional.of(Unpooled.wrappedBuffer(proof("caller")));
    }

    /** Consumes the caller's proof, or returns false if it is incomplete. */
    boolean verify(ByteBuf input) throws RelayRejectedException {
        if (!input.isReadable(PROOF_BYTES)) {
            return false;
        }
        if (!readProof(input, "caller")) {
            throw new RelayRejectedException(RelayResponse.NOT_A_MEMBER, "it does not know the id of this cluster");
        }
        return true;
    }

    private boolean readProof(ByteBuf input, String role) {
        return MessageDigest.isEqual(proof(role), ByteBufUtil.getBytes(input.readSlice(PROOF_BYTES)));
    }

    private byte[] proof(String role) {
        var key = clusterId.toString().getBytes(StandardCharsets.UTF_8);
        var subject = (role + " " + endpoint).getBytes(StandardCharsets.UTF_8);
        return Digests.hmac(ALGORITHM, key, callerNonce, listenerNonce, subject);
    }
}
