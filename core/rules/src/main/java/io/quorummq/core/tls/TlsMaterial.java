/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One loaded version of a listener's TLS files.
 *
 * @param context the object from which the server library creates TLS engines
 * @param certificates the server certificates that clients may be shown, without their issuers
 * @param defect the reason why handshakes would fail although the files could be loaded
 */
public record TlsMaterial<T>(T context, List<X509Certificate> certificates, Optional<String> defect) {
    /** Copies the list. */
    public TlsMaterial {
        certificates = List.copyOf(certificates);
    }

    /** Returns the time at which the first of the certificates expires. */
    Optional<Instant> validUntil() {
        return certificates.stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder());
    }

    /** Describes a certificate that has expired or is not yet valid, if there is one. */
    Optional<String> invalidityAt(Instant now) {
        return validUntil()
                .filter(now::isAfter)
                .map(end -> "expired at " + end)
                .or(() -> certificates.stream()
                        .map(certificate -> certificate.getNotBefore().toInstant())
                        .max(Comparator.naturalOrder())
                        .filter(now::isBefore)
                        .map(start -> "is not valid before " + start));
    }
}
