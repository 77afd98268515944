/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.core.artemis.configuration.BrokerProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the configuration files. For each change, it logs once that the node keeps using the configuration read at
 * startup, and whether the new one would prevent a start. The files are not reloaded, because that would affect
 * only this node; {@code quorummq config apply} changes the whole cluster.
 */
final class ConfigChangeMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigChangeMonitor.class);

    private final InstanceDirectory home;
    private final List<Path> files;
    private final BooleanSupplier isReplaced;
    private final int read;
    private int told;
    private int seen;

    /**
     * Creates the monitor.
     *
     * @param included the files that {@code broker.xml} includes
     * @param isReplaced tells whether an applied revision replaces the live settings of the files
     */
    ConfigChangeMonitor(InstanceDirectory home, List<Path> included, BooleanSupplier isReplaced) {
        this.home = home;
        this.isReplaced = isReplaced;
        this.files = Stream.concat(
                        Stream.of(
                                home.brokerXml(),
                                home.etc().resolve(BrokerProperties.FILE),
                                home.etc().resolve(BrokerProperties.OPT_IN)),
                        included.stream())
                .toList();
        this.read = contentHash();
        this.told = read;
        this.seen = read;
    }

    /**
     * Checks the files and returns the warning that was logged, if any. Must be called periodically. A file that
     * changes between two consecutive checks is assumed to be still being written.
     */
    Optional<String> check() {
        var now = contentHash();
        var isNew = now == seen && now != told;
        seen = now;
        if (!isNew) {
            return Optional.empty();
        }
        told = now;
        var words = describeChange(now);
        LOG.warn("{}", words);
        return Optional.of(words);
    }

    private String describeChange(int now) {
        if (now == read) {
            return home.brokerXml() + " again matches the configuration that this node is running with";
        }
        var faults = new InstanceValidator(home).errors();
        var effect = isReplaced.getAsBoolean()
                ? "addresses, permissions, diverts and bridges change only with 'quorummq config apply', and other"
                        + " settings at the next start of this node"
                : "the change takes effect at the next start of this node";
        return home.brokerXml() + " has changed: " + effect
                + (faults.isEmpty() ? "" : ", which would fail: " + faults.get(0));
    }

    private int contentHash() {
        return files.stream().mapToInt(ConfigChangeMonitor::contentHash).reduce(1, (all, one) -> 31 * all + one);
    }

    private static int contentHash(Path file) {
        try {
            return Arrays.hashCode(Files.readAllBytes(file));
        } catch (IOException gone) {
            return 0;
        }
    }
}
