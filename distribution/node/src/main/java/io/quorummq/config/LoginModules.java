/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import static javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag.REQUIRED;
import static javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag.REQUISITE;
import static javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag.SUFFICIENT;

import io.quorummq.config.LoginConfig.Declaration;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BootstrapXml;
import io.quorummq.core.artemis.configuration.BrokerProperties;
import io.quorummq.core.artemis.configuration.ConfigFinding;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Determines, for the migration of an Artemis instance, the user files from which Artemis accepted logins: those named
 * by a {@code PropertiesLoginModule} in the active JAAS domain. If the login configuration cannot be read, there are no
 * users.
 */
final class LoginModules {
    private static final String OF_FILES = "PropertiesLoginModule";
    private static final String OPTION = "org.apache.activemq.jaas.properties.";

    /** Modules that neither accept nor reject a user. */
    private static final Set<String> NEUTRAL = Set.of("AuditLoginModule", "PrincipalConversionLoginModule");

    private final InstanceDirectory home;
    private final List<UserFiles> active = new ArrayList<>();
    private final Set<Path> named = new LinkedHashSet<>();
    private final List<ConfigFinding> findings = new ArrayList<>();
    private State state = State.KNOWN;

    /** Indicates whether the active users can be determined from the login configuration. */
    enum State {
        KNOWN,
        /** There is no login configuration, so the files with the Artemis default names are assumed to be active. */
        ABSENT,
        UNREADABLE
    }

    /** Reads the files in {@code etc/} of an instance of Artemis or QuorumMQ. */
    LoginModules(InstanceDirectory home) {
        this.home = home;
        try {
            var bootstrap = BootstrapXml.beside(home.brokerXml(), home.directory());
            findings.addAll(bootstrap.findings());
            bootstrap.domain().ifPresent(this::readDomain);
        } catch (ConfigurationException | InvalidPathException e) {
            state = State.UNREADABLE;
            active.clear();
            findings.add(ConfigFinding.mistake(e.getMessage() + "; no users are imported until this is fixed"));
        }
    }

    State state() {
        return state;
    }

    /** Returns the files whose users are imported, in the order in which Artemis tried them. */
    List<UserFiles> active() {
        return List.copyOf(active);
    }

    /** Returns the user and role files that the active domain refers to, even if their users are not imported. */
    Set<Path> referencedFiles() {
        return Set.copyOf(named);
    }

    /** Returns whether it is certain that Artemis accepted no logins from this file. */
    boolean isInactive(Path users) {
        return state == State.KNOWN && !named.contains(users);
    }

    /** Returns the findings about modules and settings that have no effect. */
    List<ConfigFinding> findings() {
        return List.copyOf(findings);
    }

    private void readDomain(String domain) {
        var file = home.etc().resolve(LoginConfig.FILE);
        var overriding = BrokerProperties.beside(home.brokerXml(), home.directory()).loginModules(domain).stream()
                .map(entry -> new Declaration(
                        home.etc().resolve(BrokerProperties.FILE).toString(), domain, entry))
                .toList();
        if (overriding.isEmpty() && !Files.exists(file)) {
            state = State.ABSENT;
            active.add(UserFiles.defaultsIn(home));
            named.addAll(List.of(active.get(0).users(), active.get(0).roles()));
            return;
        }
        var modules = new ArrayList<>(overriding);
        for (var module : Files.exists(file) ? LoginConfig.read(home) : List.<Declaration>of()) {
            if (overriding.isEmpty() && module.domain().equals(domain)) {
                modules.add(module);
            } else if (!NEUTRAL.contains(module.name())) {
                findings.add(ConfigFinding.ignored(module.describe("its users are not imported, because domain '"
                        + module.domain() + "' is not the domain used for password authentication")));
            }
        }
        if (modules.isEmpty()) {
            findings.add(ConfigFinding.warning(file + " has no login module in the active domain '" + domain
                    + "', so no users are imported; bootstrap.xml names the domain"));
        }
        IntStream.range(0, modules.size()).forEach(index -> readModule(modules, index));
    }

    private void readModule(List<Declaration> modules, int index) {
        var module = modules.get(index);
        if (!module.name().equals(OF_FILES)) {
            if (!NEUTRAL.contains(module.name())) {
                findings.add(ConfigFinding.ignored(
                        module.describe("its users are not imported: create them with 'quorummq credential add'")));
            }
            return;
        }
        var files = new UserFiles(file(module, "user"), file(module, "role"));
        named.addAll(List.of(files.users(), files.roles()));
        var other = alsoRequired(modules, index);
        if (other.isPresent()) {
            findings.add(ConfigFinding.warning(module.describe(
                    "the users of " + files.users() + " are not imported, because" + " they also had to pass "
                            + other.get().name() + ". To import them anyway, remove that module")));
            return;
        }
        active.add(files);
        for (var file : List.of(files.users(), files.roles())) {
            if (!Files.exists(file)) {
                findings.add(ConfigFinding.warning(
                        module.describe(file + " does not exist, so nothing is imported from it")));
            }
        }
    }

    /**
     * Returns another module that users of this module also had to pass, if there is one. JAAS stops at the first
     * sufficient module that succeeds.
     */
    private static Optional<Declaration> alsoRequired(List<Declaration> modules, int index) {
        var end = modules.get(index).entry().getControlFlag().equals(SUFFICIENT) ? index : modules.size();
        return IntStream.range(0, end)
                .filter(other -> other != index)
                .mapToObj(modules::get)
                .filter(other ->
                        Set.of(REQUIRED, REQUISITE).contains(other.entry().getControlFlag()))
                .filter(other -> !NEUTRAL.contains(other.name()))
                .findFirst();
    }

    /**
     * Resolves a user or role file as Artemis does: relative to {@code baseDir}, with the option's name as the default
     * file name.
     */
    private Path file(Declaration module, String option) {
        var options = module.entry().getOptions();
        var base = home.directory().resolve(Objects.toString(options.get("baseDir"), "etc"));
        return Path.of(base.toString(), Objects.toString(options.get(OPTION + option), option))
                .normalize();
    }
}
