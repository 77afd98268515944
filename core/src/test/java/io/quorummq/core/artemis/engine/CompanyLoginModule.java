/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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

/** An application's own login module. Its directory is shared by the process, and only one test class uses it. */
public final class CompanyLoginModule implements LoginModule {
    public static final String PASSWORD = "company-password";
    public static final Map<String, Set<String>> GROUPS = new ConcurrentHashMap<>();
    public static final Set<String> ASKED = ConcurrentHashMap.newKeySet();
    public static volatile CompletableFuture<Void> thaw = CompletableFuture.completedFuture(null);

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
        ASKED.add(name.getName());
        thaw.join();
        if (!GROUPS.containsKey(name.getName()) || !PASSWORD.equals(new String(password.getPassword()))) {
            throw new FailedLoginException("wrong user or password");
        }
        user = name.getName();
        return true;
    }

    @Override
    public boolean commit() {
        if (user != null) {
            subject.getPrincipals().add(new UserPrincipal(user));
            GROUPS.getOrDefault(user, Set.of())
                    .forEach(group -> subject.getPrincipals().add(new RolePrincipal(group)));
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
