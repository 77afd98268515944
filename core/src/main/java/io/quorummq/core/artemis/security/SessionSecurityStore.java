/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.artemis.extension.ArtemisFields;
import javax.security.auth.Subject;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.security.SecurityStore;
import org.apache.activemq.artemis.core.security.impl.SecurityStoreImpl;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;

/**
 * Wraps Artemis' security store for one session and adds a fast path for each message of an authorized producer.
 * Artemis would hash the password for every message, to compute the key of a cache that is disabled. Nothing is cached
 * here, so a changed credential or setting takes effect immediately.
 */
public final class SessionSecurityStore implements SecurityStore {
    private final SecurityStore artemis;
    private final CredentialSecurityManager credentials;

    public SessionSecurityStore(SecurityStore artemis, CredentialSecurityManager credentials) {
        this.artemis = artemis;
        this.credentials = credentials;
    }

    @Override
    public void check(SimpleString address, @Nullable SimpleString queue, CheckType type, SecurityAuth session)
            throws Exception {
        if (type != CheckType.SEND || queue != null || !credentials.maySend(session, address)) {
            artemis.check(address, queue, type, session);
        } else {
            ArtemisFields.AUTHORIZATION_SUCCESSES.getAndAdd((SecurityStoreImpl) artemis, 1L);
        }
    }

    @Override
    public void check(SimpleString address, CheckType type, SecurityAuth session) throws Exception {
        artemis.check(address, type, session);
    }

    @Override
    public boolean hasPermission(SimpleString address, SimpleString queue, CheckType type, SecurityAuth session)
            throws Exception {
        return artemis.hasPermission(address, queue, type, session);
    }

    @Override
    public AuthenticationResult authenticate(String user, String password, RemotingConnection connection)
            throws Exception {
        return artemis.authenticate(user, password, connection);
    }

    @Override
    public AuthenticationResult authenticate(String user, String password, RemotingConnection connection, String domain)
            throws Exception {
        return artemis.authenticate(user, password, connection, domain);
    }

    @Override
    public boolean isSecurityEnabled() {
        return artemis.isSecurityEnabled();
    }

    @Override
    public void setSecurityEnabled(boolean enabled) {
        artemis.setSecurityEnabled(enabled);
    }

    @Override
    public void stop() {
        artemis.stop();
    }

    @Override
    public Subject getSessionSubject(SecurityAuth session) {
        return artemis.getSessionSubject(session);
    }

    @Override
    public long getAuthenticationSuccessCount() {
        return artemis.getAuthenticationSuccessCount();
    }

    @Override
    public long getAuthenticationFailureCount() {
        return artemis.getAuthenticationFailureCount();
    }

    @Override
    public long getAuthorizationSuccessCount() {
        return artemis.getAuthorizationSuccessCount();
    }

    @Override
    public long getAuthorizationFailureCount() {
        return artemis.getAuthorizationFailureCount();
    }
}
