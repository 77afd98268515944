/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.login;

import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import javax.security.auth.Subject;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.FailedLoginException;
import javax.security.auth.login.LoginException;
import javax.security.auth.spi.LoginModule;
import org.jspecify.annotations.Nullable;

/**
 * Runs a configured login module and reports its failures. JAAS itself reports only the first failure in a domain, which
 * can hide that a later module could not reach its server. It is public only because JAAS creates it.
 */
public final class RecordingLoginModule implements LoginModule {
    private static final String TARGET = "target";

    /** Null for a module that is skipped, or that could not be created. */
    private @Nullable LoginModule module;

    private Consumer<Exception> onFailure = failure -> {};

    /** Returns an entry that runs the given module with the given flag. */
    static AppConfigurationEntry entryFor(
            Callable<LoginModule> factory,
            LoginModuleControlFlag flag,
            Map<String, ?> options,
            Consumer<Exception> onFailure) {
        return new AppConfigurationEntry(
                RecordingLoginModule.class.getName(), flag, Map.of(TARGET, new Target(factory, options, onFailure)));
    }

    /** Returns an entry that rejects every login. Leaving out a required module would instead admit more users. */
    static AppConfigurationEntry rejectingEntry(LoginModuleControlFlag flag) {
        return new AppConfigurationEntry(RecordingLoginModule.class.getName(), flag, Map.of());
    }

    @Override
    public void initialize(
            Subject subject, CallbackHandler handler, Map<String, ?> sharedState, Map<String, ?> options) {
        if (options.get(TARGET) instanceof Target target) {
            onFailure = target.onFailure();
            try {
                var created = target.factory().call();
                created.initialize(subject, handler, sharedState, target.options());
                module = created;
            } catch (Exception e) {
                onFailure.accept(e);
            }
        }
    }

    @Override
    public boolean login() throws LoginException {
        if (module == null) {
            throw new FailedLoginException("the module is not in use");
        }
        return run(LoginModule::login);
    }

    @Override
    public boolean commit() throws LoginException {
        return run(LoginModule::commit);
    }

    @Override
    public boolean abort() throws LoginException {
        return module != null && module.abort();
    }

    @Override
    public boolean logout() throws LoginException {
        return module != null && module.logout();
    }

    private boolean run(Phase phase) throws LoginException {
        try {
            return module != null && phase.runOn(module);
        } catch (LoginException | RuntimeException e) {
            onFailure.accept(e);
            throw e;
        }
    }

    private interface Phase {
        boolean runOn(LoginModule module) throws LoginException;
    }

    private record Target(Callable<LoginModule> factory, Map<String, ?> options, Consumer<Exception> onFailure) {}
}
