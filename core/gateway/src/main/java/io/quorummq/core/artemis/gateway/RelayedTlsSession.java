/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import java.security.Principal;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSessionContext;
import org.jspecify.annotations.Nullable;

/** The protocol, cipher suite and client certificates of a TLS session that ends at another node. */
final class RelayedTlsSession implements SSLSession {
    private final ClientIdentity.Tls tls;
    private final Map<String, Object> values = new ConcurrentHashMap<>();

    RelayedTlsSession(ClientIdentity.Tls tls) {
        this.tls = tls;
    }

    @Override
    public Certificate[] getPeerCertificates() throws SSLPeerUnverifiedException {
        return chain().toArray(new X509Certificate[0]);
    }

    @Override
    public Principal getPeerPrincipal() throws SSLPeerUnverifiedException {
        return chain().get(0).getSubjectX500Principal();
    }

    private List<X509Certificate> chain() throws SSLPeerUnverifiedException {
        if (tls.certificates().isEmpty()) {
            throw new SSLPeerUnverifiedException("the client presented no certificate");
        }
        return tls.certificates();
    }

    @Override
    public String getProtocol() {
        return tls.protocol();
    }

    @Override
    public String getCipherSuite() {
        return tls.cipherSuite();
    }

    @Override
    public boolean isValid() {
        return true;
    }

    @Override
    public void invalidate() {}

    @Override
    public void putValue(String name, Object value) {
        values.put(name, value);
    }

    @Override
    public @Nullable Object getValue(String name) {
        return values.get(name);
    }

    @Override
    public void removeValue(String name) {
        values.remove(name);
    }

    @Override
    public String[] getValueNames() {
        return values.keySet().toArray(new String[0]);
    }

    @Override
    public byte[] getId() {
        return new byte[0];
    }

    @Override
    public @Nullable SSLSessionContext getSessionContext() {
        return null;
    }

    @Override
    public Certificate @Nullable [] getLocalCertificates() {
        return null;
    }

    @Override
    public @Nullable Principal getLocalPrincipal() {
        return null;
    }

    @Override
    public @Nullable String getPeerHost() {
        return null;
    }

    @Override
    public int getPeerPort() {
        return -1;
    }

    @Override
    public long getCreationTime() {
        return 0;
    }

    @Override
    public long getLastAccessedTime() {
        return 0;
    }

    @Override
    public int getPacketBufferSize() {
        return 0;
    }

    @Override
    public int getApplicationBufferSize() {
        return 0;
    }
}
