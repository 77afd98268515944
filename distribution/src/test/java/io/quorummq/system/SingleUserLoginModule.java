/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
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

/**
 * An operator's own login module, which knows the one user that its options describe. Only this class file is packed
 * into the jar for {@code lib/}, so it must not use nested classes or other test classes.
 */
public final class SingleUserLoginModule implements LoginModule {
    private Subject subject = new Subject();
    private CallbackHandler handler = callbacks -> {};
    private Map<String, ?> options = Map.of();
    private boolean isAccepted;

    @Override
    public void initialize(
            Subject subject, CallbackHandler handler, Map<String, ?> sharedState, Map<String, ?> options) {
        this.subject = subject;
        this.handler = handler;
        this.options = options;
    }

    @Override
    public boolean login() throws LoginException {
        var name = new NameCallback("user");
        var password = new PasswordCallback("password", false);
        try {
            handler.handle(new Callback[] {name, password});
        } catch (IOException | UnsupportedCallbackException e) {
            throw new LoginException(e.toString());
        }
        if (!option("user").equals(name.getName())) {
            return false;
        }
        isAccepted =
                option("password").equals(new String(Objects.requireNonNullElse(password.getPassword(), new char[0])));
        if (!isAccepted) {
            throw new FailedLoginException("the password is wrong");
        }
        return true;
    }

    @Override
    public boolean commit() {
        if (isAccepted) {
            subject.getPrincipals().add(new UserPrincipal(option("user")));
            subject.getPrincipals().add(new RolePrincipal(option("group")));
        }
        return isAccepted;
    }

    @Override
    public boolean abort() {
        return isAccepted;
    }

    @Override
    public boolean logout() {
        return isAccepted;
    }

    private String option(String name) {
        return String.valueOf(options.get(name));
    }
}
