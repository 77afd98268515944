/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.HashedKey;
import io.quorummq.core.credential.KeyVerifier;
import io.quorummq.localcluster.ClusterSettings;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.testing.LongGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that release 0.5.0 does not take a verifier for the key, if a downgrade or an import gives it one. */
final class DowngradedVerifiersIT {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String KEY = "keyOfTheApplication";
    private static final String VERIFIER = KeyVerifier.derive(KEY, KeyVerifier.Salt.generate(new SecureRandom()))
            .text();

    @Test
    void releaseReadsAVerifierAsAHash() throws Exception {
        try (var old = OldRelease.classLoader()) {
            var isHashed = old.loadClass(HashedKey.class.getName()).getMethod("isHashed", String.class);

            assertThat(isHashed.invoke(null, VERIFIER)).isEqualTo(true);
        }
    }

    @Test
    @LongGroup.Upgrade
    void oldNodeRejectsAVerifierAsThePasswordAndServesOtherUsers(@TempDir Path directory) throws Exception {
        var old = OldRelease.assemble(directory.resolve("old"));
        var settings = ClusterSettings.plain(old, directory.resolve("nodes"))
                .withNodes(1)
                .withJavaOptions("-XX:TieredStopAtLevel=1 -Xmx256m -XX:ArchiveClassesAtExit=");
        try (var cluster = LocalCluster.create(settings, new SecureRandom(), System::nanoTime)) {
            var node = cluster.nodes().get(0);
            Files.writeString(
                    node.home().resolve("etc/credential"),
                    "verified " + VERIFIER + "\nplain " + KEY + "\n",
                    StandardOpenOption.APPEND);
            cluster.startAll();
            cluster.awaitStarted(PATIENCE);
            var endpoints = NodeEndpoints.of(node);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> endpoints.require(new Credential("plain", KEY), "GET /queues"));

            var response = endpoints.rest(new Credential("verified", VERIFIER), "GET /queues");

            assertThat(response.statusCode()).isEqualTo(401);
        }
    }
}
