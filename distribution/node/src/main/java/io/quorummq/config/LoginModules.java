/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.LoginPlugin;
import io.quorummq.core.artemis.configuration.BootstrapXml;
import io.quorummq.core.artemis.configuration.BrokerProperties;
import io.quorummq.core.artemis.configuration.ConfigFinding;
import io.quorummq.core.artemis.configuration.ReferencedFiles;
import io.quorummq.core.artemis.login.LoginConfig;
import io.quorummq.core.artemis.login.LoginModuleEntry;
import io.quorummq.core.login.LoginSettings;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines, for the migration of an Artemis instance, the user files from which Artemis accepted logins: those named
 * by a {@code PropertiesLoginModule} in the active JAAS domain. If the login configuration cannot be read, there are no
 * users. The other modules serve external logins, and are only reviewed here.
 */
final class LoginModules {
    private static final String ENABLE_EXTERNAL =
            "can log in only if external logins are enabled: add a <broker-plugin>"
                    + " of class " + LoginPlugin.class.getName() + " with the property " + LoginSettings.ENABLED_KEY
                    + "=true to broker.xml";

    private final InstanceDirectory home;
    private final Predicate<Path> isImported;
    private final List<UserFiles> active = new ArrayList<>();
    private final Set<Path> named = new LinkedHashSet<>();
    private final List<ConfigFinding> findings = new ArrayList<>();
    private final List<ConfigFinding> withoutExternalLogins = new ArrayList<>();
    /** The modules of the domains that {@code bootstrap.xml} and the acceptors name. */
    private final List<LoginModuleEntry> inUse = new ArrayList<>();

    private @Nullable BootstrapXml bootstrap;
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
        this(home, file -> true);
    }

    /** Works like the other constructor, but leaves the user files that are not imported to their modules. */
    LoginModules(InstanceDirectory home, Predicate<Path> isImported) {
        this.home = home;
        this.isImported = isImported;
        try {
            var read = BootstrapXml.beside(home.brokerXml(), home.directory());
            bootstrap = read;
            read.domain().ifPresent(domain -> readDomains(domain, read));
        } catch (ConfigurationException | InvalidPathException e) {
            state = State.UNREADABLE;
            active.clear();
            inUse.clear();
            findings.add(ConfigFinding.error(e.getMessage() + "; no users are imported until this is fixed"));
        }
    }

    State state() {
        return state;
    }

    /** Returns the files whose users are imported, in the order in which Artemis tried them. */
    List<UserFiles> active() {
        return List.copyOf(active);
    }

    /** Returns the files that the domains in use refer to, even if no users are imported from them. */
    Set<Path> referencedFiles() {
        var files = new LinkedHashSet<>(named);
        inUse.forEach(module -> files.addAll(new LoginModuleReview(module, home).files()));
        return files;
    }

    /** Returns whether it is certain that Artemis accepted no logins from this file. */
    boolean isInactive(Path users) {
        return state == State.KNOWN && !referencedFiles().contains(users);
    }

    /**
     * Returns the findings about modules and settings that have no effect or are unsafe. The defect of a module is an
     * error only if the module runs.
     */
    List<ConfigFinding> findings(boolean hasExternalLogins) {
        var all = new ArrayList<ConfigFinding>();
        if (bootstrap != null) {
            all.addAll(bootstrap.findings(hasExternalLogins));
        }
        all.addAll(findings);
        if (!hasExternalLogins) {
            all.addAll(withoutExternalLogins);
        }
        var severity = hasExternalLogins ? ConfigFinding.Severity.ERROR : ConfigFinding.Severity.WARNING;
        for (var module : inUse) {
            new LoginModuleReview(module, home).defects().forEach(text -> all.add(new ConfigFinding(severity, text)));
        }
        return all;
    }

    private void readDomains(String domain, BootstrapXml read) {
        var file = home.etc().resolve(LoginConfig.FILE);
        var declared = Files.exists(file) ? LoginConfig.read(file, home.directory()) : List.<LoginModuleEntry>of();
        var modules = modulesOf(domain, declared);
        if (modules.isEmpty() && !Files.exists(file)) {
            state = State.ABSENT;
            active.add(UserFiles.defaultsIn(home));
            named.addAll(List.of(active.get(0).users(), active.get(0).roles()));
            return;
        }
        var ofOtherDomains = Stream.concat(
                        read.certificateDomain().stream(),
                        ReferencedFiles.loginDomains(home.brokerXml(), home.directory()).stream())
                .distinct()
                .filter(other -> !other.equals(domain))
                .flatMap(other -> modulesOf(other, declared).stream())
                .toList();
        inUse.addAll(modules);
        inUse.addAll(ofOtherDomains);
        ofOtherDomains.forEach(this::reportNotImported);
        for (var module : declared) {
            if (!inUse.contains(module) && !module.isNeutral()) {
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

    /** Returns the modules of a domain. Those of {@code broker.properties} replace those of {@code login.config}. */
    private List<LoginModuleEntry> modulesOf(String domain, List<LoginModuleEntry> declared) {
        var place = home.etc().resolve(BrokerProperties.FILE).toString();
        var overriding = BrokerProperties.beside(home.brokerXml(), home.directory()).loginModules(domain).stream()
                .map(entry -> new LoginModuleEntry(place, domain, entry))
                .toList();
        return overriding.isEmpty()
                ? declared.stream()
                        .filter(module -> module.domain().equals(domain))
                        .toList()
                : overriding;
    }

    private void reportNotImported(LoginModuleEntry module) {
        if (module.name().equals("GuestLoginModule")) {
            findings.add(
                    ConfigFinding.ignored(
                            module.describe(
                                    "there is no anonymous access: create credentials for its clients with 'quorummq credential add'")));
        } else if (module.name().equals("Krb5LoginModule")) {
            findings.add(ConfigFinding.ignored(module.describe(
                    "Kerberos is not supported: create credentials for its clients with 'quorummq credential add'")));
        } else if (!module.isNeutral()) {
            withoutExternalLogins.add(
                    ConfigFinding.ignored(module.describe("its users are not imported, and " + ENABLE_EXTERNAL)));
        }
    }

    private void readModule(List<LoginModuleEntry> modules, int index) {
        var module = modules.get(index);
        if (!module.readsUserFiles()) {
            reportNotImported(module);
            return;
        }
        var files = new UserFiles(module.file("user", home.directory()), module.file("role", home.directory()));
        named.addAll(List.of(files.users(), files.roles()));
        var other = LoginModuleEntry.alsoRequired(modules, index);
        if (other.isPresent()) {
            withoutExternalLogins.add(ConfigFinding.warning(module.describe(
                    "the users of " + files.users() + " are not imported, because they also had to pass "
                            + other.get().name() + ". To import them anyway, remove that module. Otherwise they "
                            + ENABLE_EXTERNAL)));
            return;
        }
        var imports = isImported.test(files.users());
        if (imports) {
            active.add(files);
        } else {
            findings.addAll(files.reviewForLoginModule());
        }
        for (var file : List.of(files.users(), files.roles())) {
            if (!Files.exists(file)) {
                findings.add(ConfigFinding.warning(module.describe(
                        file + " does not exist" + (imports ? ", so nothing is imported from it" : ""))));
            }
        }
    }
}
