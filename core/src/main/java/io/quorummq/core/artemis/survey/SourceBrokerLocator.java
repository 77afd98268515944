/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.survey;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BrokerProperties;
import io.quorummq.core.artemis.configuration.BrokerXml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.w3c.dom.Element;

/**
 * Locates the directories of an Artemis broker that is to be imported, either below its data directory or as configured
 * in the {@code broker.xml} of its instance.
 */
public final class SourceBrokerLocator {
    private static final String ALLOWED =
            "; allowed: an Artemis instance directory that contains etc/broker.xml, or a data directory that"
                    + " contains journal and bindings";

    private final Path directory;

    /**
     * Creates a locator.
     *
     * @param directory the instance or data directory that the operator specified
     */
    public SourceBrokerLocator(Path directory) {
        this.directory = directory;
    }

    /**
     * Returns the locations of the broker's files.
     *
     * @throws ConfigurationException if the directory holds no broker that can be imported
     */
    public SourceBroker broker() throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new ConfigurationException(directory + " is not a directory" + ALLOWED);
        }
        // Fails if the directory is unreadable, since its files would otherwise appear to be missing.
        SourceBroker.list(directory);
        if (Files.exists(directory.resolve("etc").resolve("cluster.properties"))) {
            throw new ConfigurationException(
                    directory + " is a QuorumMQ instance directory. Move its messages to a new cluster with"
                            + " 'quorummq backup' and 'quorummq restore'");
        }
        var configuration = directory.resolve("etc").resolve("broker.xml");
        var broker = Files.exists(configuration) ? configured(configuration) : inDataDirectory();
        requireKnownVersion();
        var notTaken = new ArrayList<>(broker.notTaken());
        broker.replaced().forEach(replaced -> notTaken.add(replaced + ", replaced by another broker's files"));
        return new SourceBroker(
                broker.journal(), broker.bindings(), broker.paging(), broker.largeMessages(), broker.locks(), notTaken);
    }

    private SourceBroker inDataDirectory() {
        if (Files.notExists(directory.resolve("journal")) || Files.notExists(directory.resolve("bindings"))) {
            if (Files.exists(directory.resolve("conf").resolve("activemq.xml"))
                    || Files.exists(directory.resolve("kahadb"))) {
                throw new ConfigurationException(
                        directory + " belongs to ActiveMQ Classic, which uses a different storage format. Move its"
                                + " messages with a bridge; see docs/migration/from-artemis.md");
            }
            throw new ConfigurationException(directory + " does not contain an Artemis broker" + ALLOWED);
        }
        var journal = directory.resolve("journal");
        var large = directory.resolve("large-messages");
        return new SourceBroker(
                journal,
                directory.resolve("bindings"),
                directory.resolve("paging"),
                Files.isDirectory(large) ? large : directory.resolve("largemessages"),
                journal,
                List.of());
    }

    private SourceBroker configured(Path file) {
        var core = core(file);
        if (core.getElementsByTagName("database-store").getLength() > 0) {
            throw new ConfigurationException(
                    file + " configures database-store, and messages in a database cannot be imported. Convert them"
                            + " to files with 'artemis data exp' followed by 'artemis data imp' on another instance");
        }
        if (text(core, "persistence-enabled").filter("false"::equals).isPresent()) {
            throw new ConfigurationException(
                    file + " sets persistence-enabled to false, so this broker has no stored data");
        }
        var journal = directoryOf(core, "journal-directory", "data/journal");
        var notTaken = new ArrayList<String>();
        text(core, "journal-retention-directory")
                .ifPresent(kept -> notTaken.add(directory.resolve(kept) + ", copies of old journal files"));
        if (Files.notExists(journal)) {
            throw new ConfigurationException(file + " sets journal-directory to " + journal
                    + ", which does not exist. Specify the data directory instead");
        }
        return new SourceBroker(
                journal,
                directoryOf(core, "bindings-directory", "data/bindings"),
                directoryOf(core, "paging-directory", "data/paging"),
                directoryOf(core, "large-messages-directory", "data/largemessages"),
                text(core, "node-manager-lock-directory")
                        .map(directory::resolve)
                        .orElse(journal),
                notTaken);
    }

    private Element core(Path file) {
        try {
            return BrokerXml.read(file, directory).core();
        } catch (ConfigurationException e) {
            throw new ConfigurationException(e.getMessage() + "; alternatively, specify the data directory", e);
        }
    }

    private Path directoryOf(Element core, String element, String usual) {
        return directory.resolve(text(core, element).orElse(usual)).normalize();
    }

    /**
     * Returns the value from {@code broker.properties}, which overrides {@code broker.xml}, or else the text of the
     * element.
     */
    private Optional<String> text(Element core, String element) {
        return BrokerProperties.beside(directory.resolve("etc").resolve("broker.xml"), directory)
                .valueOf(element)
                .or(() -> Optional.ofNullable(core.getElementsByTagName(element).item(0))
                        .map(found -> found.getTextContent().strip()))
                .filter(text -> !text.isEmpty());
    }

    private void requireKnownVersion() throws IOException {
        var version = ArtemisVersion.of(directory);
        if (version.isPresent() && version.get().compareTo(ArtemisVersion.NEWEST_IMPORTABLE) > 0) {
            throw new ConfigurationException(directory + " belongs to Artemis " + version.get()
                    + ", which is newer than the last supported version " + ArtemisVersion.NEWEST_IMPORTABLE
                    + ". Move its messages with a bridge; see docs/migration/from-artemis.md");
        }
    }
}
