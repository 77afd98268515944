/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.tls.AcceptorTlsSource;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the files that a broker configuration refers to: includes, key stores, trust stores and revocation lists. */
public final class ReferencedFiles {
    private static final Pattern TLS_FILE =
            Pattern.compile("(?:" + String.join("|", AcceptorTlsSource.FILE_OPTIONS) + ")=(?:file:)?([^;&]+)");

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
            var urls = Stream.of("acceptor", "connector", "amqp-connection")
                    .flatMap(tag -> xml.elements(tag).stream())
                    .map(element -> element.getTextContent() + ";" + element.getAttribute("uri"));
            var properties = BrokerProperties.beside(brokerXml, home).applied().stream()
                    .map(entry -> entry.name() + "=" + entry.value());
            Stream.concat(urls, properties)
                    .flatMap(text -> TLS_FILE.matcher(text).results())
                    .forEach(found -> find(found.group(1).strip(), home).ifPresent(files::add));
            return files;
        } catch (ConfigurationException unreadable) {
            return files;
        }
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
