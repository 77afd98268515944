/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import io.quorummq.core.credential.Credential;
import io.quorummq.rest.api.Problem;
import io.quorummq.rest.api.ProblemType;
import io.quorummq.rest.transport.ConnectionLogin;
import io.quorummq.rest.transport.HttpLogins;
import io.quorummq.rest.transport.HttpsTls;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.server.Request;

/**
 * Authenticates requests with HTTP Basic authentication or an external login, for clients that keep no session. It is
 * accepted on the same connections as the console and shares the console's login throttling.
 */
public record BasicAuthAuthenticator(ConsoleAuthenticator logins) {
    /**
     * Completes on one of the server's threads with the credential that authenticates the request. If authentication
     * fails, a {@link Problem} is thrown or fails the future.
     */
    public CompletableFuture<Credential> authenticate(Request request) {
        var site = ConsoleRequestContext.of(request);
        if (!site.isPrivate()) {
            throw ProblemType.TLS_REQUIRED.because(
                    "Without TLS, logins are accepted only from the node's own machine, through"
                            + " localhost or 127.0.0.1. Use 'https-port' of AdminPlugin in broker.xml.");
        }
        var login = HttpLogins.read(request.getHeaders(), HttpsTls.clientCertificates(request))
                .orElseThrow(BasicAuthAuthenticator::authenticationRequired);
        return logins.authenticate(
                        login, site.client().getHostAddress(), ConnectionLogin.of(request.getConnectionMetaData()))
                .whenCompleteAsync((user, failure) -> {}, request.getContext());
    }

    private static Problem authenticationRequired() {
        return ProblemType.UNAUTHENTICATED.because(
                "This page requires HTTP Basic authentication with a secretId and secretKey.");
    }
}
