/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.membership;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.RenewalRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CertificateRenewalResponse;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.core.file.DurableFile;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.peer.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles certificate renewal requests, forwarding them to the named node if necessary. That node generates a key pair,
 * whose private key never leaves it, and then receives the certificate that the CA issued for it. New connections use
 * the new certificate.
 */
public final class CertificateRenewalHandler implements NodeService {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(10);
    /** The staging directory that holds the new files until they have been validated. */
    private static final String RENEWED = "renewed";

    private final String self;
    private final Supplier<Map<String, NodeAddress>> others;
    private final Path directory;
    private final PeerClient peers;
    private final SecureRandom random;
    private @Nullable KeyPair next;

    /**
     * Creates the handler.
     *
     * @param others supplies the current endpoints of the other nodes
     * @param directory the directory with the node's TLS files
     */
    public CertificateRenewalHandler(
            String self,
            Supplier<Map<String, NodeAddress>> others,
            Path directory,
            PeerClient peers,
            SecureRandom random) {
        this.self = self;
        this.others = others;
        this.directory = directory;
        this.peers = peers;
        this.random = random;
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(CommandHandler.of(AdminCommands.RENEW, (request, context) -> renew(request, context.user())));
    }

    /** Executes one step of a renewal for the given user. */
    CompletableFuture<CertificateRenewalResponse> renew(RenewalRequest request, @Nullable String user)
            throws PeerRejectedException, IOException {
        var label = request.node();
        if (!label.equals(self)) {
            var address = others.get().get(label);
            if (address == null) {
                throw new PeerRejectedException("node " + self + " does not know a node named " + label
                        + ", so it cannot renew that node's certificate");
            }
            return Call.of(AdminCommands.RENEW, request)
                    .by(user)
                    .withTimeout(ANSWER_MAX)
                    .sendTo(peers, address);
        }
        if (!Files.exists(directory.resolve(TlsFiles.CERTIFICATE))) {
            throw new PeerRejectedException(
                    "node " + self + " has no certificate: this cluster was created without TLS");
        }
        var certificate = request.certificate();
        if (certificate == null) {
            return CompletableFuture.completedFuture(CertificateRenewalResponse.key(newKey()));
        }
        var authority = request.authority();
        if (authority == null) {
            throw new PeerRejectedException(
                    "the request has a certificate for node " + self + ", but not that of its authority");
        }
        return CompletableFuture.completedFuture(CertificateRenewalResponse.until(install(certificate, authority)));
    }

    private synchronized byte[] newKey() {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"), random);
            var pair = generator.generateKeyPair();
            next = pair;
            return pair.getPublic().getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot generate key pairs: " + e, e);
        }
    }

    /** Installs the new key and certificates. No file is replaced until all of them have been validated together. */
    private synchronized Instant install(String certificate, String authority)
            throws PeerRejectedException, IOException {
        var pair = next;
        if (pair == null) {
            throw new PeerRejectedException(
                    "node " + self + " was restarted during the renewal: run the renewal again");
        }
        var renewed = Files.createDirectories(directory.resolve(RENEWED));
        new DurableFile(renewed.resolve(TlsFiles.AUTHORITY)).write(authority);
        new DurableFile(renewed.resolve(TlsFiles.KEY)).write(pem(pair));
        new DurableFile(renewed.resolve(TlsFiles.CERTIFICATE)).write(certificate);
        var until = new TlsFiles(renewed).validUntil();
        for (var name : List.of(TlsFiles.AUTHORITY, TlsFiles.KEY, TlsFiles.CERTIFICATE)) {
            activate(directory, name);
        }
        Files.delete(renewed);
        next = null;
        return until;
    }

    /**
     * Completes a renewal that was interrupted by a crash, which can leave the new key next to the old certificate.
     * Must be called before the TLS files are read.
     */
    public static void finishInterruptedRenewal(Path directory) throws IOException {
        var renewed = directory.resolve(RENEWED);
        if (Files.exists(renewed.resolve(TlsFiles.CERTIFICATE)) && !Files.exists(renewed.resolve(TlsFiles.KEY))) {
            activate(directory, TlsFiles.CERTIFICATE);
        }
    }

    private static void activate(Path directory, String name) throws IOException {
        Files.move(
                directory.resolve(RENEWED).resolve(name),
                directory.resolve(name),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }

    private static String pem(KeyPair pair) {
        var encoder = Base64.getMimeEncoder(64, "\n".getBytes(US_ASCII));
        return "-----BEGIN PRIVATE KEY-----\n"
                + encoder.encodeToString(pair.getPrivate().getEncoded()) + "\n-----END PRIVATE KEY-----\n";
    }
}
