/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The contents of a node's TLS files at the time they were read.
 *
 * @param key presents this node's certificate
 * @param trust validates the certificates of other nodes
 */
record TlsIdentity(
        X509ExtendedKeyManager key,
        X509ExtendedTrustManager trust,
        X509Certificate certificate,
        List<X509Certificate> authorities) {
    TlsIdentity {
        authorities = List.copyOf(authorities);
    }

    /** Returns the expiry of the node's certificate, or that of the longest-lived CA certificate if it is earlier. */
    Instant validUntil() {
        var own = certificate.getNotAfter().toInstant();
        var authority = authorities.stream()
                .map(one -> one.getNotAfter().toInstant())
                .max(Comparator.naturalOrder())
                .orElse(own);
        return own.isBefore(authority) ? own : authority;
    }
}
