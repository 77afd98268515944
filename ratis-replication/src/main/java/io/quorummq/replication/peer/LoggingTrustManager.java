/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A trust manager that delegates to the JDK and logs which certificate was rejected and why, because gRPC does not
 * report that.
 */
final class LoggingTrustManager extends X509ExtendedTrustManager {
    private static final Logger LOG = LoggerFactory.getLogger(LoggingTrustManager.class);

    private final Supplier<X509ExtendedTrustManager> jdk;
    private volatile String lastLogged = "";

    /**
     * Creates the trust manager.
     *
     * @param jdk supplies the delegate; called again for every check
     */
    LoggingTrustManager(Supplier<X509ExtendedTrustManager> jdk) {
        this.jdk = jdk;
    }

    private interface Check {
        void run() throws CertificateException;
    }

    private void checkAndLog(X509Certificate[] chain, @Nullable SSLEngine engine, Check check)
            throws CertificateException {
        try {
            check.run();
        } catch (CertificateException e) {
            var host = engine == null || engine.getPeerHost() == null ? "" : " of " + engine.getPeerHost();
            var line = "certificate" + host + ", "
                    + (chain.length == 0
                            ? "none"
                            : chain[0].getSubjectX500Principal().getName()) + ": "
                    + e.getMessage();
            // A rejected node retries several times a second, so repeated lines are not logged.
            if (!line.equals(lastLogged)) {
                lastLogged = line;
                LOG.warn("Rejected a connection between nodes because of its {}", line);
            }
            throw e;
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkAndLog(chain, engine, () -> jdk.get().checkClientTrusted(chain, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkAndLog(chain, engine, () -> jdk.get().checkServerTrusted(chain, type, engine));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkAndLog(chain, null, () -> jdk.get().checkClientTrusted(chain, type, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkAndLog(chain, null, () -> jdk.get().checkServerTrusted(chain, type, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        checkAndLog(chain, null, () -> jdk.get().checkClientTrusted(chain, type));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        checkAndLog(chain, null, () -> jdk.get().checkServerTrusted(chain, type));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return jdk.get().getAcceptedIssuers();
    }
}
