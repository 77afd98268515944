/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.login;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BootstrapXml;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.BrokerProperties;
import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.plugin.PluginFolders;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.security.auth.spi.LoginModule;

/** The JAAS domains of an instance that external logins use, and their login modules. */
public final class JaasDomains {
    /** The acceptor option that names a domain. */
    public static final String ACCEPTOR_OPTION = "securityDomain";

    private final Path home;
    private final PluginFolders extensions;
    private final String domain;
    private final Optional<String> certificateDomain;
    private final Map<String, List<LoginModuleEntry>> modules = new LinkedHashMap<>();
    private final Predicate<Path> isImported;

    /** Reads the domains without asking a cluster, so only the user files of the main domain count as imported. */
    public JaasDomains(BrokerConfiguration configuration, Path home) {
        this(configuration, home, file -> false);
    }

    /**
     * Reads {@code bootstrap.xml}, {@code login.config} and {@code broker.properties} beside the {@code broker.xml}.
     *
     * @param home the instance directory
     * @param wasImported tells whether the cluster has imported a user file, which the main domain may no longer name
     * @throws ConfigurationException if a file is invalid, or a domain that is in use has no module
     */
    public JaasDomains(BrokerConfiguration configuration, Path home, Predicate<Path> wasImported) {
        this(configuration, home, wasImported, file -> true);
    }

    /**
     * Reads the domains of an instance whose main domain may name files that are not imported.
     *
     * @param importsFromMainDomain tells whether a user file that the main domain names is or will be imported
     */
    public JaasDomains(
            BrokerConfiguration configuration,
            Path home,
            Predicate<Path> wasImported,
            Predicate<Path> importsFromMainDomain) {
        this.home = home;
        extensions = configuration.extensions();
        var brokerXml = configuration.file();
        var bootstrap = BootstrapXml.beside(brokerXml, home);
        domain = bootstrap
                .domain()
                .orElseThrow(() -> new ConfigurationException(brokerXml.resolveSibling(BootstrapXml.FILE)
                        + ": external logins need <jaas-security>; <security-manager> is not supported"));
        certificateDomain = bootstrap.certificateDomain();
        var names = new ArrayList<>(List.of(domain));
        certificateDomain.ifPresent(names::add);
        for (var acceptor : configuration.artemis().getAcceptorConfigurations()) {
            var name = Objects.toString(acceptor.getCombinedParams().get(ACCEPTOR_OPTION), "");
            if (!name.isEmpty()) {
                names.add(name);
            }
        }
        for (var name : names) {
            modules.put(name, read(name, brokerXml, home));
        }
        var ofMainDomain = importedFiles(modules.getOrDefault(domain, List.of()), home);
        isImported = wasImported.or(importsFromMainDomain.and(ofMainDomain::contains));
    }

    private static List<LoginModuleEntry> read(String domain, Path brokerXml, Path home) {
        var place = brokerXml.resolveSibling(BrokerProperties.FILE).toString();
        var overriding = BrokerProperties.beside(brokerXml, home).loginModules(domain).stream()
                .map(entry -> new LoginModuleEntry(place, domain, entry))
                .toList();
        if (!overriding.isEmpty()) {
            return overriding;
        }
        var file = brokerXml.resolveSibling(LoginConfig.FILE);
        var declared = LoginConfig.read(file, home).stream()
                .filter(module -> module.domain().equals(domain))
                .toList();
        if (declared.isEmpty()) {
            throw new ConfigurationException(
                    file + " has no login module in domain '" + domain + "', which external logins use");
        }
        return declared;
    }

    private static Set<Path> importedFiles(List<LoginModuleEntry> modules, Path home) {
        return IntStream.range(0, modules.size())
                .filter(index -> modules.get(index).readsUserFiles()
                        && LoginModuleEntry.alsoRequired(modules, index).isEmpty())
                .mapToObj(index -> modules.get(index).file("user", home))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the modules of all domains that are in use, including those that are {@linkplain #whySkipped skipped}. */
    public List<LoginModuleEntry> modules() {
        return modules.values().stream().flatMap(List::stream).toList();
    }

    /** Returns the modules that decide on a request. The domain is chosen as in Artemis. */
    List<LoginModuleEntry> modulesFor(LoginRequest request) {
        var name = request.domain();
        if (name == null) {
            name = request.certificates().isEmpty() ? domain : certificateDomain.orElse(domain);
        }
        return modules.getOrDefault(name, List.of());
    }

    /** Returns why a module is not run. Such a module counts as having rejected the login. */
    public Optional<String> whySkipped(LoginModuleEntry module) {
        if (module.name().equals("GuestLoginModule")) {
            return Optional.of("there is no anonymous access");
        }
        if (module.readsUserFiles() && isImported.test(module.file("user", home))) {
            return Optional.of("its users were imported as credentials, and the file is not read again");
        }
        return Optional.empty();
    }

    /**
     * Loads the class of a module.
     *
     * @throws ConfigurationException if it is missing or is not a login module
     */
    public Class<? extends LoginModule> classOf(LoginModuleEntry module) {
        var name = module.entry().getLoginModuleName();
        try {
            return extensions.loadExtension(name).asSubclass(LoginModule.class);
        } catch (ClassNotFoundException | LinkageError e) {
            throw new ConfigurationException(
                    module.describe("class " + name + " cannot be loaded (" + e
                            + "); put its jars into lib/ in the instance directory"),
                    e);
        } catch (ClassCastException e) {
            throw new ConfigurationException(module.describe("class " + name + " is not a LoginModule"), e);
        }
    }

    Path home() {
        return home;
    }
}
