/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.Audit;
import io.quorummq.core.artemis.extension.ClientConnections;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.credential.LoginResult;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the external logins of open connections, and closes a connection whose login has ended or has lost a role. That is
 * necessary because a consumer's permission is checked only once.
 */
public final class ExternalLoginMonitor implements EnginePart {
    private static final Logger LOG = LoggerFactory.getLogger(ExternalLoginMonitor.class);
    private static final Duration INTERVAL = Duration.ofMillis(250);

    private final ActiveMQServer server;
    private final EngineAccounts accounts;
    private volatile boolean isClosed;

    public ExternalLoginMonitor(ActiveMQServer server, CredentialSecurityManager security) {
        this.server = server;
        this.accounts = security.engineAccounts();
    }

    @Override
    public void start() {
        if (accounts.externalLogins().isEnabled()) {
            BackgroundTasks.every(server.getScheduledPool(), INTERVAL, this::check);
        }
    }

    private void check() {
        for (var login : accounts.openLogins()) {
            if (isClosed) {
                return;
            }
            try {
                renew(login);
            } catch (RuntimeException e) {
                LOG.warn("Failed to renew the login of {}. Will retry in {} ms", login.id(), INTERVAL.toMillis(), e);
            }
        }
    }

    private void renew(ExternalLogin login) {
        var last = login.accepted();
        var result = accounts.externalLogins()
                .renew(login.request(), last, login.connection().getRemoteAddress());
        if (result instanceof LoginResult.Rejected rejected) {
            end(login, rejected.reason());
        } else if (result instanceof LoginResult.Unavailable outage) {
            end(login, outage.reason());
        } else if (result instanceof LoginResult.Accepted renewed && !renewed.equals(last)) {
            var user = renewed.credential();
            if (user.secretId().equals(login.id()) && user.allowsAllOf(last.credential())) {
                login.update(renewed);
                accounts.update(login);
            } else {
                end(login, "the user is now " + user.secretId() + " with the roles " + user.roles());
            }
        }
    }

    private void end(ExternalLogin login, String reason) {
        var connection = login.connection();
        login.revoke();
        accounts.remove(login);
        Audit.log(
                login.id(),
                "external login ended, closing the connection from " + connection.getRemoteAddress() + ": " + reason);
        ClientConnections.fail(server, connection, "the login of " + login.id() + " has expired or changed");
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
