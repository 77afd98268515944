/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.w3c.dom.Element;

/** The {@code bootstrap.xml} of an Artemis instance. Only its JAAS domains have an effect here. */
public final class BootstrapXml {
    public static final String FILE = "bootstrap.xml";

    private static final String DEFAULT_DOMAIN = "activemq";

    private final Path file;
    private final List<Element> elements;

    private BootstrapXml(Path file, List<Element> elements) {
        this.file = file;
        this.elements = elements;
    }

    /**
     * Reads the file next to the given {@code broker.xml}. If it is missing, Artemis' defaults apply.
     *
     * @throws io.quorummq.core.ConfigurationException if the file is not well-formed XML
     */
    public static BootstrapXml beside(Path brokerXml, Path home) {
        var file = brokerXml.resolveSibling(FILE);
        if (!Files.exists(file)) {
            return new BootstrapXml(file, List.of());
        }
        var document = BrokerXml.emptyDocument();
        new ElementReader(file, home, document, new ArrayList<>()).read();
        return new BootstrapXml(file, ConfigErrorLocator.children(document.getDocumentElement()));
    }

    /**
     * Returns the {@code login.config} domain that checks passwords, or empty if another security manager replaces
     * JAAS.
     */
    public Optional<String> domain() {
        if (first("security-manager").isPresent()) {
            return Optional.empty();
        }
        return Optional.of(first("jaas-security")
                .map(security -> security.getAttribute("domain"))
                .filter(domain -> !domain.isEmpty())
                .orElse(DEFAULT_DOMAIN));
    }

    /** Returns the {@code login.config} domain for clients that present a certificate, if there is a separate one. */
    public Optional<String> certificateDomain() {
        return first("jaas-security")
                .map(security -> security.getAttribute("certificate-domain"))
                .filter(domain -> !domain.isEmpty());
    }

    /** Returns the settings that have no effect. */
    public List<ConfigFinding> findings(boolean hasExternalLogins) {
        return elements.stream()
                .flatMap(element -> finding(element, hasExternalLogins).stream())
                .toList();
    }

    private static Optional<ConfigFinding> finding(Element element, boolean hasExternalLogins) {
        var prefix = SourceLocation.of(element) + ": <" + element.getTagName() + ">: ";
        return switch (element.getLocalName()) {
            case "server" -> Optional.empty();
            case "jaas-security" ->
                element.hasAttribute("certificate-domain") && !hasExternalLogins
                        ? Optional.of(
                                ConfigFinding.warning(
                                        prefix + "certificate-domain has no effect unless external"
                                                + " logins are enabled; until then, a client with a certificate also needs a credential"))
                        : Optional.empty();
            case "security-manager" ->
                Optional.of(ConfigFinding.warning(prefix + element.getAttribute("class-name") + " is not used, and its"
                        + " users are not imported: create them with 'quorummq credential add'"));
            case "web" ->
                Optional.of(
                        ConfigFinding.ignored(prefix + "Artemis' web console and Jolokia are not started; QuorumMQ's"
                                + " console and metrics are on the admin port"));
            default -> Optional.of(ConfigFinding.ignored(prefix + "additional components are not started"));
        };
    }

    /**
     * Reports a mistake if Artemis reads a configuration other than the {@code broker.xml} next to this file, which is
     * the one that is migrated.
     */
    public Optional<ConfigFinding> otherConfiguration() {
        var migrated = file.resolveSibling("broker.xml");
        return first("server")
                .filter(server -> differs(server.getAttribute("configuration"), migrated))
                .map(server -> ConfigFinding.error(SourceLocation.of(server) + ": <server>: Artemis reads "
                        + server.getAttribute("configuration") + ", but " + migrated
                        + " is migrated: copy the active configuration there"));
    }

    /**
     * Returns whether the location refers to a different configuration. A path that does not exist is compared by file
     * name only, because it is from another machine or starts with a placeholder of Artemis' start script.
     */
    private static boolean differs(String location, Path migrated) {
        try {
            var path = Path.of(location.replaceFirst("^file:", "").replace("%20", " "));
            return Files.isRegularFile(path) ? Files.mismatch(path, migrated) >= 0 : !path.endsWith("broker.xml");
        } catch (IOException | InvalidPathException e) {
            return true;
        }
    }

    private Optional<Element> first(String name) {
        return elements.stream()
                .filter(element -> element.getLocalName().equals(name))
                .findFirst();
    }
}
