/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.config.CertificateAuthority;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.RenewalRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CertificateRenewalResponse;
import io.quorummq.control.protocol.ClusterClient;
import io.quorummq.control.protocol.ClusterException;
import io.quorummq.core.ConfigurationException;
import io.quorummq.replication.identity.ClusterConfiguration;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Issues a new certificate to every node of a cluster, one node at a time. The old certificates remain valid until they
 * expire.
 */
final class CertificateRenewal {

    private final CertificateAuthority authority;
    private final ClusterConfiguration cluster;

    CertificateRenewal(CertificateAuthority authority, ClusterConfiguration cluster) {
        this.authority = authority;
        this.cluster = cluster;
    }

    /**
     * Renews the certificates of the running nodes, prints the outcome for each node, and returns whether all
     * succeeded.
     */
    boolean renewOnline(ClusterClient client, PrintWriter out, PrintWriter err) {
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

    private CertificateRenewalResponse renew(ClusterClient client, String label) {
        var key = client.call(Call.of(AdminCommands.RENEW, new RenewalRequest(label, null, null)))
                .decodeKey();
        var certificate = authority.certify(label, cluster.address(label).host(), key);
        return client.call(
                Call.of(AdminCommands.RENEW, new RenewalRequest(label, certificate, authority.trustedCertificates())));
    }

    /** Writes the new TLS files to one directory per node, from which the operator copies them to that node. */
    void writeTo(Path directory, PrintWriter out) {
        cluster.nodes().forEach((label, address) -> {
            var own = directory.resolve(label);
            try {
                Files.createDirectories(own);
            } catch (IOException e) {
                throw new ConfigurationException(
                        "cannot create " + own + " for the node's renewed certificate: " + e, e);
            }
            authority.issue(label, address.host(), own);
            out.println("copy the files in " + own + " to etc/tls/ on " + label);
        });
    }
}
