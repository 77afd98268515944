/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.login;

import com.nimbusds.jwt.JWT;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.login.ConfiguredRoles;
import io.quorummq.core.login.Directory;
import io.quorummq.core.login.DirectoryException;
import io.quorummq.core.login.DirectoryUser;
import io.quorummq.core.thread.CauseChain;
import java.io.IOException;
import java.security.Principal;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.naming.AuthenticationException;
import javax.naming.CommunicationException;
import javax.naming.InterruptedNamingException;
import javax.naming.NamingException;
import javax.naming.ServiceUnavailableException;
import javax.naming.TimeLimitExceededException;
import javax.security.auth.Subject;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.FailedLoginException;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import org.apache.activemq.artemis.core.security.Role;
import org.apache.activemq.artemis.spi.core.security.jaas.CertificateLoginModule;
import org.apache.activemq.artemis.spi.core.security.jaas.ExternalCertificateLoginModule;
import org.apache.activemq.artemis.spi.core.security.jaas.NoCacheLoginException;
import org.apache.activemq.artemis.spi.core.security.jaas.RolePrincipal;
import org.apache.activemq.artemis.spi.core.security.jaas.UserPrincipal;

/**
 * Authenticates external users with the JAAS modules of an instance. It uses no process-wide JAAS configuration, so
 * several nodes can run in one process.
 */
public final class JaasDirectory implements Directory {
    /** A shorter password may be part of any text, and masking it there would reveal it. */
    private static final int MASKED_CHARACTERS_MIN = 5;

    private static final List<Class<? extends Exception>> OUTAGES = List.of(
            IOException.class,
            ConfigurationException.class,
            InterruptedException.class,
            TimeoutException.class,
            NoCacheLoginException.class,
            CommunicationException.class,
            InterruptedNamingException.class,
            ServiceUnavailableException.class,
            TimeLimitExceededException.class);

    private final JaasDomains domains;
    private final Duration timeout;
    private final InstantSource clock;
    private final boolean needsPasswords;
    private final Map<LoginModuleEntry, ModuleFactory> factories = new ConcurrentHashMap<>();

    /**
     * Creates the directory without contacting any server. It caches signing keys by the given clock.
     *
     * @param timeout the limit for the network operations of an LDAP module that sets none
     * @throws ConfigurationException if the class of a module cannot be loaded
     */
    public JaasDirectory(JaasDomains domains, Duration timeout, InstantSource clock) {
        this.domains = domains;
        this.clock = clock;
        this.timeout = timeout;
        var active = domains.modules().stream()
                .filter(module -> domains.whySkipped(module).isEmpty())
                .toList();
        active.forEach(this::factoryOf);
        needsPasswords = active.stream().anyMatch(this::readsPassword);
    }

    private ModuleFactory factoryOf(LoginModuleEntry module) {
        return factories.computeIfAbsent(module, any -> new ModuleFactory(module, domains.classOf(module), clock));
    }

    private boolean readsPassword(LoginModuleEntry module) {
        var type = domains.classOf(module);
        return !module.isNeutral()
                && !CertificateLoginModule.class.isAssignableFrom(type)
                && !type.equals(ExternalCertificateLoginModule.class)
                && !"false".equals(module.entry().getOptions().get("authenticateUser"));
    }

    /** Returns the roles that the security settings of a configuration name. */
    public static ConfiguredRoles rolesIn(BrokerConfiguration configuration) {
        if (configuration.hasSecurityPlugin()) {
            // Asking for the names would make the plugin contact its server.
            return new ConfiguredRoles(Set.of(), true);
        }
        return new ConfiguredRoles(
                configuration.artemis().getSecurityRoles().values().stream()
                        .flatMap(Set::stream)
                        .map(Role::getName)
                        .collect(Collectors.toSet()),
                false);
    }

    @Override
    public boolean needsPasswords() {
        return needsPasswords;
    }

    @Override
    public boolean acceptsTokens() {
        return hasTokenModule(domains.modules());
    }

    @Override
    public DirectoryUser authenticate(LoginRequest request) throws DirectoryException {
        var failures = new ArrayList<Failure>();
        var subject = new Subject();
        var entries = domains.modulesFor(request).stream()
                .map(module -> entryFor(
                        module,
                        request,
                        cause -> failures.add(new Failure(
                                module.name(), cause, factoryOf(module).isLdap(), hasUser(subject)))))
                .toList();
        var configuration = new Configuration() {
            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
                return entries.toArray(AppConfigurationEntry[]::new);
            }
        };
        var thread = Thread.currentThread();
        var loader = thread.getContextClassLoader();
        thread.setContextClassLoader(JaasDirectory.class.getClassLoader());
        try {
            new LoginContext("external", subject, new LoginCallbacks(request), configuration).login();
        } catch (LoginException reportedByTheModules) {
            throw errorOf(failures, request);
        } finally {
            thread.setContextClassLoader(loader);
        }
        // JAAS ignores the failure of an optional module, but without its groups the user would seem to have lost them.
        if (failures.stream().anyMatch(failure -> failure.isRoleLookup() && failure.isOutage())) {
            throw errorOf(failures, request);
        }
        return userOf(subject);
    }

    private static boolean hasUser(Subject subject) {
        return !subject.getPrincipals(UserPrincipal.class).isEmpty();
    }

    private AppConfigurationEntry entryFor(
            LoginModuleEntry module, LoginRequest request, Consumer<Exception> onFailure) {
        var flag = module.entry().getControlFlag();
        if (domains.whySkipped(module).isPresent()) {
            return RecordingLoginModule.rejectingEntry(flag);
        }
        var factory = factoryOf(module);
        var options = new HashMap<String, Object>(module.entry().getOptions());
        if (factory.isLdap()) {
            if (wouldSeeToken(module, request)) {
                // The server must not see the token, and would count it as a wrong password toward a lockout.
                if (flag.equals(LoginModuleControlFlag.REQUIRED) || flag.equals(LoginModuleControlFlag.REQUISITE)) {
                    onFailure.accept(new FailedLoginException("a token is not an LDAP password"));
                    return RecordingLoginModule.rejectingEntry(flag);
                }
                options.put("authenticateUser", "false");
            }
            // An interrupt does not end a connection attempt or a TLS handshake.
            options.putIfAbsent("connectionTimeout", Long.toString(timeout.toMillis()));
            options.putIfAbsent("readTimeout", Long.toString(timeout.toMillis()));
        } else {
            // Artemis' modules would look for their files beside the process-wide login.config.
            options.put("baseDir", module.baseDirectory(domains.home()).toString());
        }
        return RecordingLoginModule.entryFor(() -> factory.create(request), flag, options, onFailure);
    }

    private boolean wouldSeeToken(LoginModuleEntry ldap, LoginRequest request) {
        var checksPasswords = Objects.toString(ldap.entry().getOptions().get("authenticateUser"), "");
        return request.user() != null
                && request.hasToken()
                && (checksPasswords.isEmpty() || Boolean.parseBoolean(checksPasswords))
                && hasTokenModule(domains.modulesFor(request));
    }

    private boolean hasTokenModule(List<LoginModuleEntry> modules) {
        // Only the modules that are in use have a factory.
        return modules.stream().map(factories::get).anyMatch(factory -> factory != null && factory.isOidc());
    }

    private static DirectoryException errorOf(List<Failure> failures, LoginRequest request) {
        var reason = failures.isEmpty()
                ? "there is no such credential, and no login module accepts this kind of login"
                : failures.stream().map(Failure::describe).collect(Collectors.joining("; "));
        var password = Objects.toString(request.password(), "");
        return new DirectoryException(
                password.length() < MASKED_CHARACTERS_MIN ? reason : reason.replace(password, "****"),
                failures.stream().anyMatch(Failure::isOutage));
    }

    private static DirectoryUser userOf(Subject subject) throws DirectoryException {
        // Only the set of all principals keeps the order in which they were added.
        var name = subject.getPrincipals().stream()
                .filter(UserPrincipal.class::isInstance)
                .map(Principal::getName)
                .findFirst()
                .orElseThrow(() -> new DirectoryException("no login module has added a UserPrincipal", false));
        var groups = subject.getPrincipals(RolePrincipal.class).stream()
                .map(RolePrincipal::getName)
                .collect(Collectors.toSet());
        return new DirectoryUser(name, groups, expiryOf(subject));
    }

    private static Instant expiryOf(Subject subject) throws DirectoryException {
        var expiry = Instant.MAX;
        try {
            for (var token : subject.getPrivateCredentials(JWT.class)) {
                var end = token.getJWTClaimsSet().getExpirationTime();
                if (end != null && end.toInstant().isBefore(expiry)) {
                    expiry = end.toInstant();
                }
            }
        } catch (ParseException e) {
            throw new DirectoryException("the claims of the token cannot be read: " + e.getMessage(), false);
        }
        return expiry;
    }

    /**
     * The failure of one module.
     *
     * @param isRoleLookup whether the user had already been authenticated, so that the module could only have added roles
     */
    private record Failure(String module, Exception cause, boolean isLdap, boolean isRoleLookup) {
        String describe() {
            var root = CauseChain.root(cause);
            return module + ": " + Objects.toString(cause.getMessage(), cause.toString())
                    + (cause.getCause() == null ? "" : " (" + root + ")");
        }

        /**
         * JNDI reports a read timeout and a lost connection with the base class of its exceptions. Artemis' LDAP module
         * handles the user's failed bind itself, so a failed authentication is that of the service account.
         */
        boolean isOutage() {
            return CauseChain.of(cause).stream()
                    .anyMatch(one -> one.getClass().equals(NamingException.class)
                            || (isLdap && one instanceof AuthenticationException)
                            || OUTAGES.stream().anyMatch(kind -> kind.isInstance(one)));
        }
    }
}
