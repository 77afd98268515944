/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.BrokerProperties;
import io.quorummq.core.file.DurableFile;
import io.quorummq.core.file.XmlFile;
import java.io.IOException;
import java.util.regex.Pattern;

/**
 * Aligns the journal file size in an instance's configuration with the size of the journal files that are being
 * imported from an Artemis broker.
 */
public final class JournalFileSizeUpdater {
    private static final Pattern ELEMENT = Pattern.compile("(<journal-file-size>)[^<]*(</journal-file-size>)");

    private final InstanceDirectory home;
    private final long bytes;

    public JournalFileSizeUpdater(InstanceDirectory home, long bytes) {
        this.home = home;
        this.bytes = bytes;
    }

    /**
     * Returns whether the configuration already specifies the required size.
     *
     * @throws ConfigurationException if a node could not start with the configuration
     */
    public boolean isUpToDate() {
        return BrokerConfiguration.read(home.brokerXml(), home.directory()).journalFileBytes() == bytes;
    }

    /**
     * Updates the configuration if it specifies a different size, and returns whether it was changed.
     *
     * @throws ConfigurationException if the configuration specifies no size and the default differs from the
     *     required size
     */
    public boolean update() throws IOException {
        if (isUpToDate()) {
            return false;
        }
        var file = home.brokerXml();
        if (BrokerProperties.beside(file, home.directory())
                .valueOf("journal-file-size")
                .isPresent()) {
            throw new ConfigurationException(file.resolveSibling(BrokerProperties.FILE) + " must set journalFileSize="
                    + bytes + ", the file size of the imported journal");
        }
        var text = XmlFile.read(file);
        var element = ELEMENT.matcher(text);
        if (!element.find()) {
            throw new ConfigurationException(file + " must contain <journal-file-size>" + bytes
                    + "</journal-file-size> in <core>, the file size of the imported journal");
        }
        new DurableFile(file).write(element.replaceAll("$1" + bytes + "$2"));
        return true;
    }
}
