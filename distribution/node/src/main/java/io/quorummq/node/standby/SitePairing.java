/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import io.quorummq.config.CertificateAuthority;
import io.quorummq.control.site.Site;
import io.quorummq.replication.store.FileName;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Pairs two sites, whichever of them is the primary. It is the replicated file {@code cluster/standby} of shard 0. All
 * nodes of both sites present the same certificate to each other, which is good for nothing else.
 *
 * @param sites both sites, with the nodes that they had when they were paired
 */
public record SitePairing(UUID id, List<Site> sites, String authority, String certificate, String key) {
    static final FileName FILE = new FileName("cluster/standby");

    /** The name in the certificate, which cannot list the hosts of nodes that are added later. */
    static final String CERTIFICATE_NAME = "standby.quorummq.invalid";

    public SitePairing {
        sites = List.copyOf(sites);
    }

    /** Creates a pairing with a new certificate. */
    public static SitePairing of(Site primary, Site standby, InstantSource clock, SecureRandom random) {
        var id = new UUID(random.nextLong(), random.nextLong());
        var issued = CertificateAuthority.issueShared(id, CERTIFICATE_NAME, clock, random);
        return new SitePairing(id, List.of(primary, standby), issued.authority(), issued.certificate(), issued.key());
    }

    /** Returns the site with which a cluster is paired. A cluster that was restored from a backup has none. */
    Optional<Site> partnerOf(UUID cluster) {
        var others =
                sites.stream().filter(site -> !site.cluster().equals(cluster)).toList();
        return others.size() == 1 ? Optional.of(others.get(0)) : Optional.empty();
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return "SitePairing[" + id + "]";
    }
}
