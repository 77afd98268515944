/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.login;

import io.quorummq.core.credential.LoginRequest;
import java.security.Principal;
import java.security.cert.X509Certificate;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import org.apache.activemq.artemis.spi.core.security.jaas.CertificateCallback;
import org.apache.activemq.artemis.spi.core.security.jaas.ClientIDCallback;
import org.apache.activemq.artemis.spi.core.security.jaas.JwtCallback;
import org.apache.activemq.artemis.spi.core.security.jaas.PrincipalsCallback;

/**
 * A JAAS callback handler that needs no Artemis connection. Artemis' {@code JaasCallbackHandler} does, and neither a
 * gateway nor an HTTP request has one.
 */
record LoginCallbacks(LoginRequest request) implements CallbackHandler {
    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        var password = request.password();
        var chain = request.certificates();
        for (var callback : callbacks) {
            if (callback instanceof NameCallback name) {
                name.setName(request.user());
            } else if (callback instanceof PasswordCallback secret) {
                secret.setPassword(password == null ? null : password.toCharArray());
            } else if (callback instanceof JwtCallback token) {
                token.setJwtToken(password);
            } else if (callback instanceof CertificateCallback certificates) {
                certificates.setCertificates(chain.isEmpty() ? null : chain.toArray(X509Certificate[]::new));
            } else if (callback instanceof PrincipalsCallback principals) {
                if (!chain.isEmpty()) {
                    principals.setPeerPrincipals(new Principal[] {chain.get(0).getSubjectX500Principal()});
                }
            } else if (!(callback instanceof ClientIDCallback)) {
                // The client ID stays unset, because one verification serves all connections with the same login.
                throw new UnsupportedCallbackException(callback);
            }
        }
    }
}
