/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BootstrapXml;
import io.quorummq.core.artemis.configuration.BrokerProperties;
import io.quorummq.core.artemis.configuration.ConfigFinding;
import io.quorummq.core.artemis.login.LoginConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the files in {@code etc/} of an Artemis instance that have no effect after the migration. */
public final class UnusedFiles {
    private static final String JAVA_OPTIONS =
            "not copied; pass JVM options and system properties in QUORUMMQ_JAVA_OPTS";
    private static final String LOGGING = "not copied; the new instance has its own etc/log4j2.properties";
    private static final String RESERVED = "not copied, because QuorumMQ uses this name; rename it";

    /** The entries of {@code etc/} that are not copied, and why. */
    static final Map<String, String> NOT_COPIED = Map.of(
            "artemis.profile", JAVA_OPTIONS,
            "artemis-utility.profile", JAVA_OPTIONS,
            "jolokia-access.xml", "not copied; there is no Jolokia, and QuorumMQ's console is on the admin port",
            "management.xml", "not copied; its JMX connector is not started, and its JMX access rules are not enforced",
            "logging.properties", LOGGING,
            "log4j2.properties", LOGGING,
            "log4j2-utility.properties", LOGGING,
            "credential", RESERVED,
            "cluster.properties", RESERVED,
            "tls", RESERVED);

    /** The JVM options that change the configuration of the broker itself. */
    private static final Pattern BROKER_OPTION = Pattern.compile(
            "^[^#]*?(-Dbroker\\.properties|-Dbrokerconfig\\.|-Djava\\.security\\.auth\\.login\\.config)");

    private UnusedFiles() {}

    /**
     * Returns one finding for each unused file, and an error for each setting that points Artemis to a configuration
     * that is not migrated.
     */
    public static List<ConfigFinding> in(InstanceDirectory instance) {
        var used = new HashSet<>(ArtemisInstance.referencedFiles(instance));
        Stream.of("broker.xml", BrokerProperties.FILE, BootstrapXml.FILE, LoginConfig.FILE)
                .forEach(name -> used.add(instance.etc().resolve(name)));
        // This file is reported separately if it is inactive.
        used.add(UserFiles.defaultsIn(instance).users());
        var findings = new ArrayList<ConfigFinding>();
        try (var files = Files.walk(instance.etc(), FileVisitOption.FOLLOW_LINKS)) {
            files.filter(Files::isRegularFile).sorted().forEach(file -> {
                var reason = NOT_COPIED.get(
                        instance.etc().relativize(file).getName(0).toString());
                if (reason != null) {
                    findings.add(ConfigFinding.ignored(file + ": " + reason));
                } else if (!used.contains(file)) {
                    findings.add(ConfigFinding.ignored(
                            file + ": no effect unless a plugin reads it; the configuration does not refer to it"));
                }
            });
            findings.addAll(brokerOptions(instance.etc().resolve("artemis.profile")));
        } catch (IOException | UncheckedIOException e) {
            findings.add(ConfigFinding.warning("cannot list the files in " + instance.etc() + ": " + e.getMessage()));
        }
        otherConfiguration(instance).ifPresent(findings::add);
        return findings;
    }

    private static List<ConfigFinding> brokerOptions(Path profile) throws IOException {
        var findings = new ArrayList<ConfigFinding>();
        var lines = Files.exists(profile) ? Files.readAllLines(profile, ISO_8859_1) : List.<String>of();
        for (var i = 0; i < lines.size(); i++) {
            var option = BROKER_OPTION.matcher(lines.get(i));
            if (option.find()) {
                findings.add(ConfigFinding.error(profile + " line " + (i + 1) + ": the settings of " + option.group(1)
                        + " are not migrated: move them to etc/broker.properties or etc/login.config"));
            }
        }
        return findings;
    }

    private static Optional<ConfigFinding> otherConfiguration(InstanceDirectory instance) {
        try {
            return BootstrapXml.beside(instance.brokerXml(), instance.directory())
                    .otherConfiguration();
        } catch (ConfigurationException reportedWithTheLoginModules) {
            return Optional.empty();
        }
    }
}
