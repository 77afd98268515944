/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BootstrapXml;
import io.quorummq.core.artemis.configuration.BrokerProperties;
import io.quorummq.core.artemis.configuration.ConfigFinding;
import io.quorummq.core.artemis.login.LoginConfig;
import io.quorummq.core.artemis.login.LoginModuleEntry;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Determines, for the migration of an Artemis instance, the user files from which Artemis accepted logins: those named
 * by a {@code PropertiesLoginModule} in the active JAAS domain. If the login configuration cannot be read, there are no
 * users.
 */
final class LoginModules {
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
                .map(entry -> new LoginModuleEntry(
                        home.etc().resolve(BrokerProperties.FILE).toString(), domain, entry))
                .toList();
        if (overriding.isEmpty() && !Files.exists(file)) {
            state = State.ABSENT;
            active.add(UserFiles.defaultsIn(home));
            named.addAll(List.of(active.get(0).users(), active.get(0).roles()));
            return;
        }
        var modules = new ArrayList<>(overriding);
        for (var module : Files.exists(file) ? LoginConfig.read(file, home.directory()) : List.<LoginModuleEntry>of()) {
            if (overriding.isEmpty() && module.domain().equals(domain)) {
                modules.add(module);
            } else if (!module.isNeutral()) {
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

    private void readModule(List<LoginModuleEntry> modules, int index) {
        var module = modules.get(index);
        if (!module.readsUserFiles()) {
            if (!module.isNeutral()) {
                findings.add(ConfigFinding.ignored(
                        module.describe("its users are not imported: create them with 'quorummq credential add'")));
            }
            return;
        }
        var files = new UserFiles(module.file("user", home.directory()), module.file("role", home.directory()));
        named.addAll(List.of(files.users(), files.roles()));
        var other = LoginModuleEntry.alsoRequired(modules, index);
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
}
