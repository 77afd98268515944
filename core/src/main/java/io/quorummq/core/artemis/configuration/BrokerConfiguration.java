/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.PluginSettings;
import io.quorummq.core.artemis.QueuePlugin;
import io.quorummq.core.artemis.message.decode.AmqpDecoderInstaller;
import io.quorummq.core.artemis.message.unreadable.MessageRecords;
import io.quorummq.core.artemis.security.AuthorizationPolicy;
import io.quorummq.core.artemis.storage.DiskLimit;
import io.quorummq.core.plugin.ExtensionProxy;
import io.quorummq.core.plugin.LibraryConflicts;
import io.quorummq.core.plugin.PluginDeclaration;
import io.quorummq.core.plugin.PluginFolders;
import io.quorummq.core.plugin.Plugins;
import io.quorummq.core.thread.CauseChain;
import io.quorummq.plugin.AddressSyntax;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.MetricsConfiguration;
import org.apache.activemq.artemis.core.config.impl.FileConfiguration;
import org.apache.activemq.artemis.core.config.impl.LegacyJMSConfiguration;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptorFactory;
import org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerPlugin;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;

/**
 * A parsed {@code broker.xml}. This is a standard Artemis file whose {@code <broker-plugin>} elements also carry
 * QuorumMQ's settings. Placeholders ({@code ${name:default}}) are resolved from system properties, and
 * {@link BrokerProperties} override the file.
 */
public final class BrokerConfiguration {
    /** The name of the only acceptor in a {@link #isolated()} configuration. */
    public static final String SECLUDED = "secluded";

    /** Matches the code at the start of an Artemis error message. */
    private static final Pattern CODE = Pattern.compile("^AMQ\\d+: ");
    /** Matches Artemis' error for an invalid size, which does not explain the expected format. */
    private static final Pattern NO_SIZE = Pattern.compile("^Failed to parse long value from (.*)$");

    private final BrokerXml xml;
    private final BrokerProperties properties;
    private final Path home;
    private final int shard;
    private final Configuration artemis;
    private final List<PluginSettings> ours;
    private final List<String> ignoredProtocols;
    private final List<ConfigFinding> propertyFindings;
    private List<PluginDeclaration> userPlugins = List.of();
    private PluginFolders extensions;
    private long revision;
    private List<String> replacedDiverts = List.of();

    static {
        ArtemisLimits.lift();
        AmqpDecoderInstaller.install();
        MessageRecords.install();
    }

    private BrokerConfiguration(
            BrokerXml xml,
            BrokerProperties properties,
            Path home,
            int shard,
            Configuration artemis,
            List<PluginSettings> ours,
            List<String> ignoredProtocols,
            List<ConfigFinding> propertyFindings) {
        this.xml = xml;
        this.properties = properties;
        this.home = home;
        this.extensions = new PluginFolders(home);
        this.shard = shard;
        this.artemis = artemis;
        this.ours = List.copyOf(ours);
        this.ignoredProtocols = List.copyOf(ignoredProtocols);
        this.propertyFindings = List.copyOf(propertyFindings);
    }

    /**
     * Reads the configuration file. Relative directories are resolved against {@code home}.
     *
     * @throws ConfigurationException if the file is missing, violates Artemis' schema, names a plugin that cannot
     *     be loaded, or uses an unsupported setting
     */
    public static BrokerConfiguration read(Path file, Path home) {
        var xml = BrokerXml.read(file, home);
        xml.faults().stream().findFirst().ifPresent(fault -> {
            throw new ConfigurationException(fault.toString());
        });
        xml.removeIgnoredElements();
        var properties = BrokerProperties.beside(file, home);
        properties.faults().stream().findFirst().ifPresent(fault -> {
            throw new ConfigurationException(fault);
        });
        try {
            return of(xml, properties, home);
        } catch (ConfigurationException e) {
            throw new ConfigurationException(file + ": " + e.getMessage(), e);
        }
    }

    /**
     * Returns a fresh copy of the configuration as it was originally read, ignoring later changes to the file. A copy
     * is needed because an engine modifies the configuration that it is given.
     */
    public BrokerConfiguration freshCopy() {
        return forShard(shard);
    }

    /**
     * Returns a {@linkplain #freshCopy() fresh copy} for the engine of the given shard. The engines of all shards can run
     * in one process.
     */
    public BrokerConfiguration forShard(int number) {
        return forShard(number, xml);
    }

    /**
     * Works like {@link #forShard(int)}, but with applied settings in place of the file's.
     *
     * @throws ConfigurationException if this node cannot use the settings
     */
    public BrokerConfiguration forShard(int number, AppliedSettings applied) {
        return forShard(number, applied, UnaryOperator.identity());
    }

    /**
     * Returns a fresh configuration with applied settings, for changing a running engine. It has none of the user's
     * plugins, so that their code does not run again.
     *
     * @throws ConfigurationException if this node cannot use the settings
     */
    public BrokerConfiguration forReload(AppliedSettings applied) {
        return forShard(0, applied, this::withoutUserPlugins);
    }

    /** Keeps QuorumMQ's own plugin elements, without which the acceptors would be treated as those of a plain file. */
    private BrokerDocument withoutUserPlugins(BrokerDocument document) {
        return document.withoutPluginsExcept(
                ours.stream().map(plugin -> plugin.getClass().getName()).collect(Collectors.toSet()));
    }

    private BrokerConfiguration forShard(int number, AppliedSettings applied, UnaryOperator<BrokerDocument> edit) {
        var own = document(xml);
        try {
            var settings = BrokerDocument.parse(new Placeholders(home).fill(applied.xml()));
            var combined = forShard(number, BrokerXml.of(edit.apply(own.withLiveSettingsOf(settings)), file()));
            combined.revision = applied.revision();
            combined.replacedDiverts = own.core().descendants("divert").stream()
                    .map(divert -> divert.attribute("name"))
                    .toList();
            return combined;
        } catch (ConfigurationException e) {
            throw new ConfigurationException("this node cannot use " + applied + ": " + e.getMessage(), e);
        }
    }

    /** Returns a check of this configuration with the live settings of a document whose placeholders are resolved. */
    ConfigurationCheck checkWith(BrokerDocument settings) {
        var combined = withoutUserPlugins(document(xml).withLiveSettingsOf(settings));
        return new ConfigurationCheck(BrokerXml.of(combined, file()), properties, home, usable -> {});
    }

    /** Synchronized for the same reason as {@link #parse}. */
    private static synchronized BrokerDocument document(BrokerXml xml) {
        return xml.document();
    }

    private BrokerConfiguration forShard(int number, BrokerXml source) {
        // The jars may have changed since they were loaded.
        var copy = of(
                source,
                properties,
                home,
                extensions,
                name -> userPlugins.stream()
                        .anyMatch(plugin ->
                                !plugin.isArtemis() && plugin.className().equals(name)));
        if (number != 0) {
            DataShardSettings.applyTo(copy.artemis, number);
        }
        var ofShard = new BrokerConfiguration(
                source,
                properties,
                home,
                number,
                copy.artemis,
                copy.ours,
                copy.ignoredProtocols,
                copy.propertyFindings);
        ofShard.userPlugins = userPlugins;
        ofShard.extensions = extensions;
        return ofShard;
    }

    /** Returns the number of the revision whose settings replace the file's, or 0 if the file's are in effect. */
    public long revision() {
        return revision;
    }

    /** Returns the names of the diverts that the file declares, if a {@link #revision()} replaces them. */
    public List<String> replacedDiverts() {
        return replacedDiverts;
    }

    Path home() {
        return home;
    }

    /** Returns the source of Artemis extensions. All copies share it, so a failover finds the classes loaded. */
    public PluginFolders extensions() {
        return extensions;
    }

    /** Returns whether a plugin supplies the permissions. Applied settings do not replace those. */
    public boolean hasSecurityPlugin() {
        return !artemis.getSecuritySettingPlugins().isEmpty();
    }

    /** Returns the number of the shard whose engine this configuration is for. */
    public int shard() {
        return shard;
    }

    /**
     * Builds a configuration from the parsed files. Errors thrown here include neither the file name nor the line
     * number.
     */
    static BrokerConfiguration of(BrokerXml xml, BrokerProperties properties, Path home) {
        try (var folders = new PluginFolders(home)) {
            return of(xml, properties, home, new PluginFolders(home), folders::isOwnPlugin);
        }
    }

    private static BrokerConfiguration of(
            BrokerXml xml,
            BrokerProperties properties,
            Path home,
            PluginFolders extensions,
            Predicate<String> isOwnPlugin) {
        var artemis = new FileConfiguration();
        var declared = parse(xml, artemis, extensions, isOwnPlugin);
        var propertyFindings = properties.applyTo(artemis);
        var ours = new ArrayList<PluginSettings>();
        for (var plugin : List.copyOf(artemis.getBrokerPlugins())) {
            if (plugin instanceof PluginSettings settings) {
                ours.add(settings);
                artemis.unRegisterBrokerPlugin(plugin);
            }
        }
        resolveDirectories(artemis, home);
        new KeyStorePathResolver(home).resolvePaths(artemis);
        ArtemisDefaults.applyAfterParsing(artemis);
        var ignoredProtocols = AcceptorProtocols.ofThisInstallation().removeUnavailable(artemis);
        if (isPlainArtemis(ours)) {
            AcceptorOverrides.ofThisProcess().applyTo(artemis);
        }
        var configuration =
                new BrokerConfiguration(xml, properties, home, 0, artemis, ours, ignoredProtocols, propertyFindings);
        configuration.extensions = extensions;
        configuration.userPlugins = declared.stream()
                .filter(plugin ->
                        ours.stream().noneMatch(own -> own.getClass().getName().equals(plugin.className())))
                .toList();
        return configuration;
    }

    /**
     * Parses the XML into the Artemis configuration, and returns its plugin elements. Synchronized because DOM nodes cache the last accessed position,
     * so even reading them is not thread-safe.
     */
    private static synchronized List<PluginDeclaration> parse(
            BrokerXml xml, FileConfiguration artemis, PluginFolders extensions, Predicate<String> isOwnPlugin) {
        var plugins = PluginElements.read(xml, isOwnPlugin);
        var core = PluginElements.forArtemis(xml);
        var hasDiskShare = core.getElementsByTagName("max-disk-usage").getLength() > 0;
        ArtemisDefaults.applyBeforeParsing(artemis, hasDiskShare);
        try {
            var url = xml.file().toUri().toURL();
            artemis.parse(core, url);
            if (xml.jms().isPresent()) {
                new LegacyJMSConfiguration(artemis).parse(xml.jms().get(), url);
            }
        } catch (Exception e) {
            throw new ConfigurationException(firstLine(e), e);
        }
        plugins.stream()
                .filter(PluginDeclaration::isArtemis)
                .forEach(plugin -> artemis.registerBrokerPlugin(create(plugin, extensions)));
        return plugins;
    }

    private static ActiveMQServerPlugin create(PluginDeclaration declaration, PluginFolders extensions) {
        try {
            var plugin = ExtensionProxy.create(
                    extensions.loadExtension(declaration.className()), ActiveMQServerPlugin.class);
            plugin.init(new HashMap<>(declaration.settings()));
            return plugin;
        } catch (LinkageError | ServiceConfigurationError | InvocationTargetException e) {
            throw Plugins.errorOf(declaration, e);
        } catch (Exception e) {
            throw new ConfigurationException(failedPluginPrefix(e, declaration.className()) + firstLine(e), e);
        }
    }

    /** Returns an error prefix that names the plugin if it threw the exception, or else an empty string. */
    private static String failedPluginPrefix(Throwable failure, String plugin) {
        for (var cause : CauseChain.of(failure)) {
            for (var frame : cause.getStackTrace()) {
                if (plugin.equals(frame.getClassName())) {
                    return "broker-plugin " + frame.getClassName() + ": ";
                }
            }
        }
        return "";
    }

    private static void resolveDirectories(Configuration artemis, Path home) {
        artemis.setJournalDirectory(resolveAgainst(home, artemis.getJournalDirectory()));
        artemis.setBindingsDirectory(resolveAgainst(home, artemis.getBindingsDirectory()));
        artemis.setPagingDirectory(resolveAgainst(home, artemis.getPagingDirectory()));
        artemis.setLargeMessagesDirectory(resolveAgainst(home, artemis.getLargeMessagesDirectory()));
    }

    private static String resolveAgainst(Path home, String directory) {
        return home.resolve(directory).normalize().toAbsolutePath().toString();
    }

    /**
     * Returns the properties of the {@code <broker-plugin>} element with the same class as the given plugin, or the
     * plugin's defaults if the file has no such element.
     */
    public Map<String, String> pluginSettings(PluginSettings plugin) {
        return ours.stream()
                .filter(plugin.getClass()::isInstance)
                .findFirst()
                .map(PluginSettings::properties)
                .orElseGet(plugin::resolvedDefaults);
    }

    /**
     * Returns whether this is a plain Artemis file without QuorumMQ's plugin elements. Command-line host and port
     * overrides apply to all acceptors of such a file.
     */
    public boolean isPlainArtemis() {
        return isPlainArtemis(ours);
    }

    private static boolean isPlainArtemis(List<PluginSettings> ours) {
        return ours.stream().noneMatch(PluginSettings::marksOwnFile);
    }

    /** Returns warnings for the operator about problems that do not prevent startup. */
    public List<String> warnings() {
        var warnings = new ArrayList<>(ignoredProtocols);
        if (!xml.ignoredElements().isEmpty()) {
            warnings.add("ignored settings (run 'quorummq check' for details): "
                    + xml.ignoredElements().stream()
                            .map(note -> note.element().getTagName())
                            .collect(Collectors.joining(", ")));
        }
        return warnings;
    }

    /** Describes the protocols that acceptors list but do not serve. */
    public List<String> ignoredProtocols() {
        return ignoredProtocols;
    }

    /** Returns the settings that have no effect or do not work as written. This opens the acceptors' key stores. */
    public List<ConfigFinding> findings() {
        return Stream.of(
                        propertyFindings,
                        repeatedPlugins(),
                        LibraryConflicts.in(home).stream()
                                .map(ConfigFinding::warning)
                                .toList(),
                        SystemPropertyOverrides.findings(artemis),
                        UnsupportedOption.findings(document(xml), properties),
                        SecurityReview.of(artemis, xml, properties))
                .flatMap(List::stream)
                .toList();
    }

    private List<ConfigFinding> repeatedPlugins() {
        var seen = new HashSet<Class<?>>();
        return ours.stream()
                .map(Object::getClass)
                .filter(plugin -> !seen.add(plugin))
                .distinct()
                .map(plugin -> ConfigFinding.error(file() + ": " + plugin.getName()
                        + " has more than one <broker-plugin>; move all of its properties into the first"))
                .toList();
    }

    /** Returns, as text, the entries of {@code broker.properties} that must be the same on all nodes of a cluster. */
    public String clusterWideProperties() {
        return properties.clusterWide();
    }

    /** Returns whether the file has {@code <security-settings>}. Without them, only built-in roles grant access. */
    public boolean hasPermissions() {
        return AuthorizationPolicy.areConfiguredIn(artemis);
    }

    /** Returns the file that this configuration was read from. */
    public Path file() {
        return xml.file();
    }

    /** Returns the files that the configuration file includes. */
    public List<Path> included() {
        return xml.included();
    }

    /**
     * Adapts this configuration for an engine that only this process uses, and returns it. Removes the plugins and all
     * connections to other brokers, and replaces the acceptors with a single one on a free loopback port.
     */
    public BrokerConfiguration isolated() {
        List.copyOf(artemis.getBrokerPlugins()).forEach(artemis::unRegisterBrokerPlugin);
        artemis.setBridgeConfigurations(new ArrayList<>())
                .setConnectorServiceConfigurations(new ArrayList<>())
                .clearAMQPConnectionConfigurations()
                .setMetricsConfiguration(new MetricsConfiguration())
                .setJMXManagementEnabled(false);
        artemis.getFederationConfigurations().clear();
        artemis.getLockCoordinatorConfigurations().clear();
        artemis.clearAcceptorConfigurations();
        artemis.addAcceptorConfiguration(new TransportConfiguration(
                NettyAcceptorFactory.class.getName(),
                new HashMap<>(Map.of(
                        TransportConstants.HOST_PROP_NAME,
                        "127.0.0.1",
                        TransportConstants.PORT_PROP_NAME,
                        0,
                        TransportConstants.PROTOCOLS_PROP_NAME,
                        "CORE,AMQP")),
                SECLUDED));
        return this;
    }

    /** Makes an address page all of its messages, and returns this configuration. */
    public BrokerConfiguration alwaysPaging(String address) {
        artemis.addAddressSetting(
                address,
                new AddressSettings().setMaxSizeBytes(0).setAddressFullMessagePolicy(AddressFullMessagePolicy.PAGE));
        return this;
    }

    /**
     * Returns the free disk space, in bytes, below which sends are rejected regardless of the disk usage percentage
     * that the file allows.
     */
    public long minDiskFreeBytes() {
        return DiskLimit.of(artemis).nodeFreeBytes();
    }

    /**
     * Returns the free space below which sends are rejected on a disk of the given size, taking {@code max-disk-usage}
     * into account.
     */
    public long requiredFreeBytes(long diskBytes) {
        return DiskLimit.of(artemis).keptFreeBytes(() -> diskBytes);
    }

    /** Returns the size of each message journal file, in bytes. */
    public long journalFileBytes() {
        return artemis.getJournalFileSize();
    }

    /**
     * Checks for problems that would prevent the engine from starting, before anything is opened.
     *
     * @throws ConfigurationException if an acceptor, a plugin or a property of {@link QueuePlugin} is invalid
     */
    public void requireUsable() {
        new AcceptorChecks(this).requireUsable();
        EngineSettings.of(pluginSettings(new QueuePlugin()));
        loadPlugins(InstantSource.system()).close();
    }

    /**
     * Loads the user's plugins.
     *
     * @throws ConfigurationException if one of them cannot be loaded or rejects its settings
     */
    public Plugins loadPlugins(InstantSource clock) {
        var wildcards = artemis.getWildcardConfiguration();
        var syntax = new AddressSyntax(wildcards.getDelimiter(), wildcards.getSingleWord(), wildcards.getAnyWords());
        return new Plugins(userPlugins, home, syntax, clock, System::nanoTime);
    }

    /** Returns the endpoints that the engine will open, one for each acceptor that listens on a port. */
    public List<Acceptor> acceptors() {
        return artemis.getAcceptorConfigurations().stream()
                .filter(acceptor -> acceptor.getParams().containsKey(TransportConstants.PORT_PROP_NAME))
                .map(BrokerConfiguration::acceptor)
                .toList();
    }

    /** Returns the endpoints that serve the given protocol, such as {@code STOMP}. */
    public List<Acceptor> acceptorsOf(String protocol) {
        return artemis.getAcceptorConfigurations().stream()
                .filter(acceptor -> acceptor.getParams().containsKey(TransportConstants.PORT_PROP_NAME))
                .filter(acceptor -> AcceptorProtocols.serves(acceptor, protocol))
                .map(BrokerConfiguration::acceptor)
                .toList();
    }

    /** Returns the names of the acceptors that serve the protocol, and whose option is not true. */
    public List<String> acceptorsWithout(String protocol, String option) {
        return artemis.getAcceptorConfigurations().stream()
                .filter(acceptor -> AcceptorProtocols.serves(acceptor, protocol))
                .filter(acceptor -> !Boolean.parseBoolean(
                        String.valueOf(acceptor.getCombinedParams().get(option))))
                .map(TransportConfiguration::getName)
                .toList();
    }

    private static Acceptor acceptor(TransportConfiguration configuration) {
        var params = configuration.getParams();
        return new Acceptor(
                configuration.getName(),
                String.valueOf(params.getOrDefault(TransportConstants.HOST_PROP_NAME, "localhost")),
                Integer.parseInt(String.valueOf(params.get(TransportConstants.PORT_PROP_NAME))),
                Boolean.parseBoolean(String.valueOf(params.get(TransportConstants.SSL_ENABLED_PROP_NAME))),
                "AMQP".equals(configuration.getCombinedParams().get(TransportConstants.PROTOCOLS_PROP_NAME)));
    }

    public Configuration artemis() {
        return artemis;
    }

    private static String firstLine(Throwable failure) {
        var cause = CauseChain.root(failure);
        var text = cause instanceof ClassNotFoundException
                ? "class " + cause.getMessage()
                        + " was not found; put its jar into lib/ in the instance directory, or check the name"
                : cause.getMessage();
        if (text == null || text.isBlank()) {
            return cause.getClass().getSimpleName();
        }
        var line = CODE.matcher(text.lines().findFirst().orElse(text)).replaceFirst("");
        return NO_SIZE.matcher(line)
                .replaceFirst("'$1' is not a valid size; allowed: a number of bytes with an optional suffix K, M or"
                        + " G, such as 10M");
    }

    /**
     * An endpoint that JMS and AMQP clients connect to.
     *
     * @param isTls whether connections are encrypted with TLS
     * @param isAmqpAlone whether the endpoint serves only AMQP, and therefore not the Artemis core client
     */
    public record Acceptor(String name, String host, int port, boolean isTls, boolean isAmqpAlone) {}
}
