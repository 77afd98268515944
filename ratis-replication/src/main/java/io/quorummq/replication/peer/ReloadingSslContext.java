/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Supplies a TLS context for connections between nodes. The context stays the same, so that sessions can be resumed,
 * until the node's TLS files change.
 */
public final class ReloadingSslContext implements Supplier<SSLContext> {
    private final TlsIdentityReloader files;
    private TlsIdentity identity;
    private SSLContext context;

    /** Reads the files. If a later reload fails, the last valid files stay in effect. */
    public ReloadingSslContext(TlsFiles files, LongSupplier nanoTime) throws IOException {
        this.files = new TlsIdentityReloader(files, nanoTime);
        identity = this.files.current();
        context = contextOf(identity);
    }

    @Override
    public synchronized SSLContext get() {
        var current = files.current();
        if (!current.equals(identity)) {
            context = contextOf(current);
            identity = current;
        }
        return context;
    }

    private static SSLContext contextOf(TlsIdentity identity) {
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(
                    new KeyManager[] {identity.key()},
                    new TrustManager[] {new LoggingTrustManager(identity::trust)},
                    null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime does not support TLS", e);
        }
    }
}
