/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.PropertiesFile;
import io.quorummq.core.file.PropertiesFile.Entry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.activemq.artemis.api.core.JsonUtil;
import org.apache.activemq.artemis.core.config.JaasAppConfiguration;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl.InsertionOrderedProperties;

/**
 * The {@code broker.properties} next to a {@code broker.xml}, whose entries override that file as they do in Artemis. A
 * QuorumMQ instance applies it only if the file {@value #OPT_IN} exists, because the instance may have a copy that was
 * never in effect, and applying that during an upgrade could lock out its clients.
 */
public final class BrokerProperties {
    public static final String FILE = "broker.properties";
    public static final String OPT_IN = "broker.properties.enabled";

    private static final String LOGIN_MODULES = "jaasconfigs";
    private static final Pattern ROOT = Pattern.compile("\\w+");
    private static final Pattern SECURITY_ROOT = Pattern.compile("securityrole|securitysetting|" + LOGIN_MODULES);
    private static final Pattern ACCEPTOR_PORT = Pattern.compile("acceptorConfigurations\\..*\\.params\\.port");
    private static final Pattern PERMISSION = Pattern.compile("securityRoles\\..*\\.[a-zA-Z]+");
    private static final Pattern PERMISSION_VALUE = Pattern.compile("(?i)\\s*(true|false|yes|no|y|n|on|off|1|0|-)\\s*");

    /** The elements of {@code broker.xml} whose property has a different name. */
    private static final Map<String, String> PROPERTY_OF_ELEMENT = Map.of(
            "store/database-store", "storeConfiguration",
            "ha-policy", "HAPolicyConfiguration",
            "cluster-connections", "clusterConfigurations",
            "broadcast-groups", "broadcastGroupConfigurations",
            "grouping-handler", "groupingHandlerConfiguration");

    /** The settings that may differ between the nodes of a cluster. */
    private static final Set<String> NODE_SPECIFIC = Set.of(
            "name",
            "acceptorconfigurations",
            "connectorconfigurations",
            "brokerplugins",
            "mindiskfree",
            "maxdiskusage",
            "diskscanperiod");

    private final Path file;
    private final List<Entry> entries;
    private final List<ConfigFinding> ofDisabledFile;

    private BrokerProperties(Path file, List<Entry> entries, List<ConfigFinding> ofDisabledFile) {
        this.ofDisabledFile = ofDisabledFile;
        this.file = file;
        this.entries = List.copyOf(entries);
    }

    /**
     * Reads the file if it is enabled, and resolves its placeholders.
     *
     * @throws ConfigurationException if the file is enabled but cannot be read
     */
    public static BrokerProperties beside(Path brokerXml, Path home) {
        var file = brokerXml.resolveSibling(FILE);
        if (!isEnabled(file)) {
            return new BrokerProperties(
                    file, List.of(), Files.exists(file) ? List.of(reviewDisabled(file)) : List.of());
        }
        var placeholders = new Placeholders(home);
        return new BrokerProperties(
                file,
                PropertiesFile.read(file).stream()
                        .map(entry -> new Entry(
                                file, entry.line(), placeholders.fill(entry.name()), placeholders.fill(entry.value())))
                        .toList(),
                List.of());
    }

    /** A file that is not applied is an error if its author relies on it for security. */
    private static ConfigFinding reviewDisabled(Path file) {
        var remedy = ". To apply it, create the empty file " + file.resolveSibling(OPT_IN)
                + " on every node and run 'quorummq check'. Otherwise remove it";
        try {
            return PropertiesFile.read(file).stream()
                    .filter(BrokerProperties::isAboutSecurity)
                    .findFirst()
                    .map(entry -> ConfigFinding.error(describe(
                            entry, "this security setting has no effect, because the file is ignored" + remedy)))
                    .orElseGet(() -> ConfigFinding.warning(file + " is ignored" + remedy));
        } catch (ConfigurationException e) {
            return ConfigFinding.error(
                    e.getMessage() + "; the file is ignored, and may have security settings" + remedy);
        }
    }

    private static boolean isAboutSecurity(Entry entry) {
        var name = entry.name();
        return SECURITY_ROOT.matcher(root(name)).lookingAt()
                || TlsOptions.isAboutTls(name.substring(name.lastIndexOf('.') + 1))
                || entry.value().toLowerCase(Locale.ROOT).contains("sslenabled");
    }

    /**
     * Returns whether the file is enabled. A directory without {@code cluster.properties} is an Artemis instance, which
     * always applies the file.
     */
    private static boolean isEnabled(Path file) {
        return Files.exists(file.resolveSibling(OPT_IN)) || !Files.exists(file.resolveSibling("cluster.properties"));
    }

    /** Returns the entries that are passed to Artemis, in order. */
    public List<Entry> applied() {
        return entries.stream()
                .filter(entry -> unsupportedSetting(entry).isEmpty()
                        && fault(entry).isEmpty()
                        // Artemis would install these as the JAAS configuration of the whole process.
                        && !LOGIN_MODULES.equals(root(entry.name())))
                .toList();
    }

    /** Returns a copy that has only the given entries. */
    public BrokerProperties limitedTo(List<Entry> some) {
        return new BrokerProperties(file, some, ofDisabledFile);
    }

    /** Returns a copy without the given entry. */
    public BrokerProperties without(Entry entry) {
        return limitedTo(entries.stream().filter(other -> !other.equals(entry)).toList());
    }

    /** Returns one line for each entry that prevents a node from starting. */
    public List<String> faults() {
        return entries.stream()
                .flatMap(entry -> fault(entry).map(text -> describe(entry, text)).stream())
                .toList();
    }

    private static Optional<String> fault(Entry entry) {
        if (ACCEPTOR_PORT.matcher(entry.name()).matches() && !entry.value().matches("\\d{1,5}")) {
            return Optional.of("'" + entry.value() + "' is not a port; allowed: 0 to 65535");
        }
        return reportableSetting(entry)
                .filter(UnsupportedSetting::isRefused)
                .map(unsupported -> unsupported.advice().formatted("line"));
    }

    /**
     * Applies the entries to the configuration.
     *
     * @return the entries that have no effect, with the reasons
     * @throws ConfigurationException if a masked password cannot be decoded
     */
    public List<ConfigFinding> applyTo(ConfigurationImpl artemis) {
        var findings = new ArrayList<>(ofDisabledFile);
        for (var entry : entries) {
            reportableSetting(entry)
                    .filter(unsupported -> !unsupported.isRefused())
                    .ifPresent(unsupported ->
                            findings.add(ConfigFinding.ignored(describe(entry, unsupported.adviceForXml()))));
            if (PERMISSION.matcher(entry.name()).matches()
                    && !PERMISSION_VALUE.matcher(entry.value()).matches()) {
                findings.add(ConfigFinding.error(
                        describe(entry, "'" + entry.value() + "' is read as false; allowed: true or false")));
            } else if (entry.value().matches("\"[^\"]*\"")) {
                findings.add(ConfigFinding.warning(
                        describe(entry, "the quotes are part of the value, and a quoted number is read as 0")));
            }
        }
        var applied = applied();
        if (!applied.isEmpty()) {
            var properties = new InsertionOrderedProperties();
            applied.forEach(entry -> properties.put(entry.name(), entry.value()));
            try {
                artemis.parsePrefixedProperties(artemis, FILE, properties, null);
            } catch (Exception e) {
                throw new ConfigurationException(
                        "the value cannot be decoded (check the masked passwords in " + FILE + "): " + e.getMessage(),
                        e);
            }
            findings.addAll(rejected(artemis, applied));
        }
        return findings;
    }

    /**
     * Returns the entries that Artemis could not apply. Artemis skips such an entry and mentions it only in its status,
     * together with the value.
     */
    private static List<ConfigFinding> rejected(ConfigurationImpl artemis, List<Entry> applied) {
        var errors = JsonUtil.readJsonObject(artemis.getStatus())
                .getJsonObject("properties")
                .getJsonObject(FILE)
                .getJsonArray("errors");
        var findings = new ArrayList<ConfigFinding>();
        for (var i = 0; errors != null && i < errors.size(); i++) {
            var error = errors.getJsonObject(i);
            applied.stream()
                    .filter(entry -> error.getString("value").startsWith(entry.name() + "="))
                    .reduce((earlier, later) -> later)
                    .ifPresent(entry ->
                            findings.add(ConfigFinding.error(describe(entry, reason(error.getString("reason"))))));
        }
        return findings;
    }

    private static String reason(String exception) {
        return exception.contains("InvocationTargetException") || exception.contains("NoSuchMethodException")
                ? "has no effect, because Artemis has no such setting; check the spelling"
                : "has no effect: "
                        + exception
                                .replaceFirst("^[\\w.$]+: ", "")
                                .lines()
                                .findFirst()
                                .orElse("");
    }

    /** Returns the value that overrides an element of {@code <core>}, if there is one. */
    public Optional<String> valueOf(String element) {
        return entries.stream()
                .filter(entry -> root(entry.name()).equals(rootOfElement(element)))
                .reduce((earlier, later) -> later)
                .map(Entry::value);
    }

    /**
     * Returns the login modules that {@code jaasConfigs} entries define for a domain. They replace those in
     * {@code login.config}.
     */
    public List<AppConfigurationEntry> loginModules(String domain) {
        var values = new LinkedHashMap<String, Object>();
        entries.stream()
                .filter(entry ->
                        LOGIN_MODULES.equals(root(entry.name())) || entry.name().equals("key.surround"))
                .forEach(entry -> values.put(entry.name(), entry.value()));
        if (values.isEmpty()) {
            return List.of();
        }
        try {
            var artemis = new ConfigurationImpl();
            artemis.populateWithProperties(artemis, FILE, values);
            var configured = artemis.getJaasConfigs().get(domain);
            return configured == null ? List.of() : List.of(JaasAppConfiguration.asAppConfigurationEntry(configured));
        } catch (ReflectiveOperationException | IllegalArgumentException e) {
            throw new ConfigurationException(file + ": jaasConfigs." + domain + " is incomplete: " + e.getMessage(), e);
        }
    }

    /** Returns, as text, the entries that must be the same on all nodes of a cluster. */
    public String clusterWide() {
        return applied().stream()
                .filter(entry -> !NODE_SPECIFIC.contains(root(entry.name())))
                .map(entry -> entry.name() + "=" + entry.value())
                .collect(Collectors.joining("\n"));
    }

    /** Formats a one-line message about an entry, omitting its value. */
    public static String describe(Entry entry, String text) {
        return entry.place() + ": " + entry.name() + ": " + text;
    }

    private static Optional<UnsupportedSetting> reportableSetting(Entry entry) {
        return unsupportedSetting(entry)
                .filter(unsupported ->
                        !unsupported.harmless().matcher(entry.value().strip()).matches());
    }

    private static Optional<UnsupportedSetting> unsupportedSetting(Entry entry) {
        return Optional.ofNullable(Unsupported.BY_ROOT.get(root(entry.name())));
    }

    /**
     * Returns the first segment of a property name, in lower case and without the suffix that selects a journal type.
     */
    private static String root(String name) {
        var root = ROOT.matcher(name);
        return root.find() ? root.group().toLowerCase(Locale.ROOT).replaceFirst("_[an]io$", "") : "";
    }

    private static String rootOfElement(String element) {
        return root(PROPERTY_OF_ELEMENT.getOrDefault(element, element.replace("-", "")));
    }

    /** The properties that are rejected or ignored, like their corresponding elements in {@code broker.xml}. */
    private static final class Unsupported {
        static final Map<String, UnsupportedSetting> BY_ROOT = UnsupportedSetting.ALL.stream()
                .flatMap(unsupported ->
                        unsupported.elements().stream().map(element -> Map.entry(rootOfElement(element), unsupported)))
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
