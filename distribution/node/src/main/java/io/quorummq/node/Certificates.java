/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorummq.cluster.CertificateAnswer;
import io.quorummq.cluster.ClusterRequest;
import io.quorummq.core.file.DurableFile;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerRefusal;
import io.quorummq.replication.peer.Peers;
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
 * Renews the certificate of the node that a request names, where that node is: it draws a key, which never leaves it, and is given the
 * certificate that the authority made for it. The next connection is made with that.
 */
final class Certificates {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(10);
    /** Where new files lie until they were found to work. */
    private static final String RENEWED = "renewed";

    private final String self;
    private final Supplier<Map<String, NodeAddress>> others;
    private final Path directory;
    private final Peers peers;
    private final SecureRandom random;
    private @Nullable KeyPair next;

    /**
     * @param others where the other nodes are now
     * @param directory the node's TLS files
     */
    Certificates(
            String self, Supplier<Map<String, NodeAddress>> others, Path directory, Peers peers, SecureRandom random) {
        this.self = self;
        this.others = others;
        this.directory = directory;
        this.peers = peers;
        this.random = random;
    }

    /** Answers by a {@link CertificateAnswer}. */
    CompletableFuture<byte[]> renew(ClusterRequest request) throws PeerRefusal, IOException {
        var label = request.argument(ClusterRequest.NODE);
        if (!label.equals(self)) {
            var address = others.get().get(label);
            if (address == null) {
                throw new PeerRefusal("node " + self + " does not know a node named " + label);
            }
            return peers.call(address, ClusterRequest.SERVICE, request.bytes(), ANSWER_MAX);
        }
        if (!Files.exists(directory.resolve(TlsFiles.CERTIFICATE))) {
            throw new PeerRefusal("node " + self + " has no certificate: this cluster was created without TLS");
        }
        var certificate = request.arguments().get(ClusterRequest.CERTIFICATE);
        var answer = certificate == null
                ? CertificateAnswer.key(newKey())
                : CertificateAnswer.until(install(certificate, request.argument(ClusterRequest.AUTHORITY)));
        return CompletableFuture.completedFuture(answer.bytes());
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

    /** Nothing is replaced before all of it was found to work together. */
    private synchronized Instant install(String certificate, String authority) throws PeerRefusal, IOException {
        var pair = next;
        if (pair == null) {
            throw new PeerRefusal("node " + self + " was restarted during the renewal: run the renewal again");
        }
        var renewed = Files.createDirectories(directory.resolve(RENEWED));
        new DurableFile(renewed.resolve(TlsFiles.AUTHORITY)).write(authority);
        new DurableFile(renewed.resolve(TlsFiles.KEY)).write(pem(pair));
        new DurableFile(renewed.resolve(TlsFiles.CERTIFICATE)).write(certificate);
        var until = new TlsFiles(renewed).validUntil();
        for (var name : List.of(TlsFiles.AUTHORITY, TlsFiles.KEY, TlsFiles.CERTIFICATE)) {
            putInForce(directory, name);
        }
        Files.delete(renewed);
        next = null;
        return until;
    }

    /** Ends a renewal that this node died in: the new key does not go with the old certificate. To be called before the files are read. */
    static void finish(Path directory) throws IOException {
        var renewed = directory.resolve(RENEWED);
        if (Files.exists(renewed.resolve(TlsFiles.CERTIFICATE)) && !Files.exists(renewed.resolve(TlsFiles.KEY))) {
            putInForce(directory, TlsFiles.CERTIFICATE);
        }
    }

    private static void putInForce(Path directory, String name) throws IOException {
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
