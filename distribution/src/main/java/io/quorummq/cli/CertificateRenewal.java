/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import io.quorummq.cluster.CertificateAnswer;
import io.quorummq.cluster.ClusterClient;
import io.quorummq.cluster.ClusterException;
import io.quorummq.cluster.ClusterRequest;
import io.quorummq.config.CertificateAuthority;
import io.quorummq.core.ConfigurationException;
import io.quorummq.replication.identity.ClusterConfiguration;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Gives every node of a cluster a new certificate, one after the other; those of before are good until they end. */
final class CertificateRenewal {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(15);

    private final CertificateAuthority authority;
    private final ClusterConfiguration cluster;

    CertificateRenewal(CertificateAuthority authority, ClusterConfiguration cluster) {
        this.authority = authority;
        this.cluster = cluster;
    }

    /** Whether all running nodes have theirs; says of each how it went. */
    boolean overTheNetwork(ClusterClient client, PrintWriter out, PrintWriter err) {
        var isDone = true;
        for (var label : cluster.nodes().keySet()) {
            try {
                out.println(label + ": valid until " + renew(client, label).until());
            } catch (ClusterException e) {
                err.println("quorummq: failed to renew the certificate of " + label + ", which keeps its current one: "
                        + e.getMessage());
                isDone = false;
            }
        }
        return isDone;
    }

    private CertificateAnswer renew(ClusterClient client, String label) {
        var request = ClusterRequest.of(ClusterRequest.RENEW).with(ClusterRequest.NODE, label);
        var holder = client.call(
                request, ANSWER_MAX, answer -> CertificateAnswer.parse(answer).publicKey());
        var signed = request.with(
                        ClusterRequest.CERTIFICATE,
                        authority.certify(label, cluster.address(label).host(), holder))
                .with(ClusterRequest.AUTHORITY, authority.trusted());
        return client.call(signed, ANSWER_MAX, CertificateAnswer::parse);
    }

    /** Writes them into a directory for each node, to be copied to where it is. */
    void into(Path directory, PrintWriter out) {
        cluster.nodes().forEach((label, address) -> {
            var own = directory.resolve(label);
            try {
                Files.createDirectories(own);
            } catch (IOException e) {
                throw new ConfigurationException("cannot create " + own + ": " + e, e);
            }
            authority.issue(label, address.host(), own);
            out.println("copy the files in " + own + " to etc/tls/ on " + label);
        });
    }
}
