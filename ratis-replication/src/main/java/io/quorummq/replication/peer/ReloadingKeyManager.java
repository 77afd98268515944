/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A key manager that presents the node's current certificate. A handshake that is in progress during a renewal keeps
 * the certificate with which it started.
 */
final class ReloadingKeyManager extends X509ExtendedKeyManager {
    private final Supplier<X509ExtendedKeyManager> now;
    private volatile X509ExtendedKeyManager last;
    private volatile X509ExtendedKeyManager current;

    /**
     * Creates the key manager.
     *
     * @param now supplies the current delegate; after a renewal it returns a different manager with different
     *     aliases
     */
    ReloadingKeyManager(Supplier<X509ExtendedKeyManager> now) {
        this.now = now;
        this.current = now.get();
        this.last = current;
    }

    @SuppressWarnings("ReferenceEquality")
    private X509ExtendedKeyManager newest() {
        var found = now.get();
        if (found != current) {
            last = current;
            current = found;
        }
        return found;
    }

    private X509ExtendedKeyManager managerOf(String alias) {
        var newest = current;
        return newest.getPrivateKey(alias) == null ? last : newest;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] types, Principal @Nullable [] issuers, SSLEngine engine) {
        return newest().chooseEngineClientAlias(types, issuers, engine);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String type, Principal @Nullable [] issuers, SSLEngine engine) {
        return newest().chooseEngineServerAlias(type, issuers, engine);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal @Nullable [] issuers, Socket socket) {
        return newest().chooseClientAlias(types, issuers, socket);
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal @Nullable [] issuers, Socket socket) {
        return newest().chooseServerAlias(type, issuers, socket);
    }

    @Override
    public String @Nullable [] getClientAliases(String type, Principal @Nullable [] issuers) {
        return newest().getClientAliases(type, issuers);
    }

    @Override
    public String @Nullable [] getServerAliases(String type, Principal @Nullable [] issuers) {
        return newest().getServerAliases(type, issuers);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return managerOf(alias).getCertificateChain(alias);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return managerOf(alias).getPrivateKey(alias);
    }
}
