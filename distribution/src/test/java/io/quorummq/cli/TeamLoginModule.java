/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import java.io.IOException;
import java.util.Map;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.FailedLoginException;
import javax.security.auth.login.LoginException;
import javax.security.auth.spi.LoginModule;
import org.apache.activemq.artemis.spi.core.security.jaas.RolePrincipal;
import org.apache.activemq.artemis.spi.core.security.jaas.UserPrincipal;

/** A login module that accepts one password, and puts a user such as {@code alice@acme} into the group after the at sign. */
public final class TeamLoginModule implements LoginModule {
    static final String PASSWORD = "password-of-the-team";

    private Subject subject;
    private CallbackHandler handler;
    private String user;

    @Override
    public void initialize(Subject loggedIn, CallbackHandler callbacks, Map<String, ?> shared, Map<String, ?> options) {
        subject = loggedIn;
        handler = callbacks;
    }

    @Override
    public boolean login() throws LoginException {
        var name = new NameCallback("name");
        var password = new PasswordCallback("password", false);
        try {
            handler.handle(new Callback[] {name, password});
        } catch (IOException | UnsupportedCallbackException e) {
            throw new IllegalStateException(e);
        }
        if (name.getName() == null || password.getPassword() == null) {
            return false;
        }
        if (!PASSWORD.equals(new String(password.getPassword()))) {
            throw new FailedLoginException("wrong password");
        }
        user = name.getName();
        return true;
    }

    @Override
    public boolean commit() {
        if (user != null) {
            subject.getPrincipals().add(new UserPrincipal(user));
            subject.getPrincipals().add(new RolePrincipal(user.substring(user.indexOf('@') + 1)));
        }
        return user != null;
    }

    @Override
    public boolean abort() {
        return true;
    }

    @Override
    public boolean logout() {
        return true;
    }
}
