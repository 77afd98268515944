/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.BrokerProperties;
import io.quorummq.core.file.DurableFile;
import io.quorummq.core.file.XmlFile;
import java.io.IOException;
import java.util.regex.Pattern;

/** The size of the journal's files in the configuration of a home: that of the files which it is to begin with. */
public final class JournalFileSize {
    private static final Pattern ELEMENT = Pattern.compile("(<journal-file-size>)[^<]*(</journal-file-size>)");

    private final Home home;
    private final long bytes;

    public JournalFileSize(Home home, long bytes) {
        this.home = home;
        this.bytes = bytes;
    }

    /**
     * Whether the configuration says it already.
     *
     * @throws ConfigurationException if a node could not start with the configuration
     */
    public boolean isSettled() {
        return BrokerConfiguration.read(home.brokerXml(), home.directory()).journalFileBytes() == bytes;
    }

    /**
     * Writes it where the configuration says another one; answers whether it did.
     *
     * @throws ConfigurationException if it says none, and the usual one is another
     */
    public boolean settle() throws IOException {
        if (isSettled()) {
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
