/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.login;

import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.plugin.ExtensionProxy;
import java.time.InstantSource;
import javax.security.auth.spi.LoginModule;
import org.apache.activemq.artemis.spi.core.security.jaas.LDAPLoginModule;
import org.apache.activemq.artemis.spi.core.security.jaas.OIDCLoginModule;
import org.apache.activemq.artemis.spi.core.security.jaas.PropertiesLoginModule;
import org.apache.activemq.artemis.spi.core.security.jaas.TextFileCertificateLoginModule;
import org.jspecify.annotations.Nullable;

/** Creates the instances of one configured login module, and holds the state that they share. */
final class ModuleFactory {
    private final LoginModuleEntry module;
    private final Class<? extends LoginModule> type;
    private final InstantSource clock;
    private final LoginFiles files = new LoginFiles();
    private @Nullable OidcProvider provider;

    ModuleFactory(LoginModuleEntry module, Class<? extends LoginModule> type, InstantSource clock) {
        this.module = module;
        this.type = type;
        this.clock = clock;
    }

    boolean isLdap() {
        return LDAPLoginModule.class.isAssignableFrom(type);
    }

    boolean isOidc() {
        return OIDCLoginModule.class.isAssignableFrom(type);
    }

    /** Returns a module for one login. Four of Artemis' modules are replaced with corrected ones. */
    LoginModule create(LoginRequest request) throws ReflectiveOperationException {
        if (type.equals(OIDCLoginModule.class)) {
            return new TokenLoginModule(provider(), request);
        }
        if (type.equals(LDAPLoginModule.class)) {
            return new LdapLoginModule();
        }
        if (type.equals(PropertiesLoginModule.class)) {
            return files.passwordModule();
        }
        return type.equals(TextFileCertificateLoginModule.class)
                ? files.certificateModule()
                : ExtensionProxy.create(type, LoginModule.class);
    }

    /** An invalid option fails the logins, rather than the start of the node. */
    private synchronized OidcProvider provider() {
        if (provider == null) {
            provider = new OidcProvider(module.entry().getOptions(), clock);
        }
        return provider;
    }
}
