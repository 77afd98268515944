/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.tls.AcceptorTlsSource;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the files that a broker configuration refers to: includes, key stores, trust stores and revocation lists. */
public final class ReferencedFiles {
    private static final Pattern TLS_FILE =
            Pattern.compile("(?:" + String.join("|", AcceptorTlsSource.FILE_OPTIONS) + ")=(?:file:)?([^;&]+)");
    private static final Pattern LOGIN_DOMAIN = Pattern.compile("securityDomain=([^;&]+)");

    private ReferencedFiles() {}

    /**
     * Returns the referenced files that exist. The result is incomplete if the configuration cannot be read, which is
     * reported elsewhere.
     */
    public static Set<Path> of(Path brokerXml, Path home) {
        var files = new LinkedHashSet<Path>();
        try {
            var xml = BrokerXml.read(brokerXml, home);
            files.addAll(xml.included());
            optionValues(TLS_FILE, xml, BrokerProperties.beside(brokerXml, home))
                    .forEach(name -> find(name, home).ifPresent(files::add));
            return files;
        } catch (ConfigurationException unreadable) {
            return files;
        }
    }

    /**
     * Returns the domains of {@code login.config} that acceptors name, whose modules may refer to further files. The
     * result is empty if the configuration cannot be read.
     */
    public static List<String> loginDomains(Path brokerXml, Path home) {
        try {
            return optionValues(
                    LOGIN_DOMAIN, BrokerXml.read(brokerXml, home), BrokerProperties.beside(brokerXml, home));
        } catch (ConfigurationException unreadable) {
            return List.of();
        }
    }

    private static List<String> optionValues(Pattern option, BrokerXml xml, BrokerProperties overrides) {
        var urls = Stream.of("acceptor", "connector", "amqp-connection")
                .flatMap(tag -> xml.elements(tag).stream())
                .map(element -> element.getTextContent() + ";" + element.getAttribute("uri"));
        var properties = overrides.applied().stream().map(entry -> entry.name() + "=" + entry.value());
        return Stream.concat(urls, properties)
                .flatMap(text -> option.matcher(text).results())
                .map(found -> found.group(1).strip())
                .toList();
    }

    private static Optional<Path> find(String name, Path home) {
        try {
            return Stream.of(home.resolve("etc"), home)
                    .map(directory -> directory.resolve(name).normalize())
                    .filter(Files::isRegularFile)
                    .findFirst();
        } catch (InvalidPathException e) {
            return Optional.empty();
        }
    }
}
