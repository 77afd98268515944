/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.credential.LoginResult;
import java.util.Objects;
import javax.security.auth.Subject;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;

/** The login of an external user on one connection, with the latest result of its verification. */
final class ExternalLogin {
    private final RemotingConnection connection;
    private final LoginRequest request;
    private final String id;
    private volatile State state;
    private volatile boolean isRevoked;

    ExternalLogin(RemotingConnection connection, LoginRequest request, LoginResult.Accepted accepted) {
        this.connection = connection;
        this.request = request;
        this.id = accepted.credential().secretId();
        this.state = State.of(accepted, connection);
    }

    RemotingConnection connection() {
        return connection;
    }

    LoginRequest request() {
        return request;
    }

    String id() {
        return id;
    }

    LoginResult.Accepted accepted() {
        return state.accepted();
    }

    Credential credential() {
        return accepted().credential();
    }

    String account() {
        return state.account();
    }

    Subject subject() {
        return state.subject();
    }

    /** Returns whether a session with this user name and password belongs to this login. */
    boolean ownsSession(@Nullable String user, @Nullable String password) {
        return id.equals(user) && Objects.toString(password, "").equals(Objects.toString(request.password(), ""));
    }

    void update(LoginResult.Accepted renewed) {
        state = State.of(renewed, connection);
    }

    void revoke() {
        isRevoked = true;
    }

    boolean isRevoked() {
        return isRevoked;
    }

    private record State(LoginResult.Accepted accepted, String account, Subject subject) {
        static State of(LoginResult.Accepted accepted, RemotingConnection connection) {
            var user = accepted.credential();
            var login = ClientLogin.ofExternal(user, connection.getRemoteAddress());
            return new State(accepted, user.account(), CredentialSecurityManager.subjectOf(login));
        }
    }
}
