/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.AcceptorProbe;
import io.quorummq.core.artemis.configuration.BrokerProperties;
import io.quorummq.core.artemis.configuration.BrokerXml;
import io.quorummq.core.artemis.configuration.Finding;
import io.quorummq.core.artemis.configuration.SecurityReview;
import io.quorummq.core.artemis.configuration.SystemPropertyOverrides;
import io.quorummq.core.artemis.security.Permissions;
import io.quorummq.core.artemis.storage.DiskLimit;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

/**
 * A {@code broker.xml}: a normal Artemis file whose {@code <broker-plugin>} elements also carry our own settings. System
 * properties fill its placeholders ({@code ${name:default}}), and {@link BrokerProperties} override it.
 */
public final class BrokerConfiguration {
    /** The name of the acceptor that {@link #secluded()} has. */
    public static final String SECLUDED = "secluded";

    /** The number that Artemis gives a message. */
    private static final Pattern CODE = Pattern.compile("^AMQ\\d+: ");
    /** Its words for a size, which do not say what one is. */
    private static final Pattern NO_SIZE = Pattern.compile("^Failed to parse long value from (.*)$");

    private final BrokerXml xml;
    private final BrokerProperties properties;
    private final Path home;
    private final Configuration artemis;
    private final List<PluginSettings> ours;
    private final List<String> ignoredProtocols;
    private final List<Finding> propertyFindings;

    private BrokerConfiguration(
            BrokerXml xml,
            BrokerProperties properties,
            Path home,
            Configuration artemis,
            List<PluginSettings> ours,
            List<String> ignoredProtocols,
            List<Finding> propertyFindings) {
        this.xml = xml;
        this.properties = properties;
        this.home = home;
        this.artemis = artemis;
        this.ours = List.copyOf(ours);
        this.ignoredProtocols = List.copyOf(ignoredProtocols);
        this.propertyFindings = List.copyOf(propertyFindings);
    }

    /**
     * Reads the file; relative directories in it are below {@code home}.
     *
     * @throws ConfigurationException if the file is missing, is not what Artemis' schema allows, names a plugin that cannot be
     *     loaded, or asks for what cannot be done here
     */
    public static BrokerConfiguration read(Path file, Path home) {
        var xml = BrokerXml.read(file, home);
        xml.faults().stream().findFirst().ifPresent(fault -> {
            throw new ConfigurationException(fault.toString());
        });
        xml.passOver();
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

    /** The same as it was read, whatever the file says by now: an engine changes the one that it is given. */
    public BrokerConfiguration again() {
        return of(xml, properties, home);
    }

    /** Refusals name neither file nor line. */
    static BrokerConfiguration of(BrokerXml xml, BrokerProperties properties, Path home) {
        var artemis = new FileConfiguration();
        parse(xml, artemis);
        var propertyFindings = properties.applyTo(artemis);
        var ours = new ArrayList<PluginSettings>();
        for (var plugin : List.copyOf(artemis.getBrokerPlugins())) {
            if (plugin instanceof PluginSettings settings) {
                ours.add(settings);
                artemis.unRegisterBrokerPlugin(plugin);
            }
        }
        settle(artemis, home);
        new KeyStorePlaces(home).settle(artemis);
        UsualSettings.after(artemis);
        var ignoredProtocols = AcceptorProtocols.ofThisInstallation().settle(artemis);
        if (ours.isEmpty()) {
            AcceptorPlaces.ofThisProcess().applyTo(artemis);
        }
        return new BrokerConfiguration(xml, properties, home, artemis, ours, ignoredProtocols, propertyFindings);
    }

    /** One at a time: even to read them changes the elements, which remember where one was. */
    private static synchronized void parse(BrokerXml xml, FileConfiguration artemis) {
        var core = xml.core();
        var hasDiskShare = core.getElementsByTagName("max-disk-usage").getLength() > 0;
        UsualSettings.before(artemis, hasDiskShare);
        try {
            var url = xml.file().toUri().toURL();
            artemis.parse(core, url);
            if (xml.jms().isPresent()) {
                new LegacyJMSConfiguration(artemis).parse(xml.jms().get(), url);
            }
        } catch (Exception e) {
            throw new ConfigurationException(culprit(e, plugins(xml)) + firstLine(e), e);
        }
    }

    private static List<String> plugins(BrokerXml xml) {
        return xml.elements("broker-plugin").stream()
                .map(plugin -> plugin.getAttribute("class-name"))
                .toList();
    }

    /** The plugin that threw, where it was one. */
    private static String culprit(Throwable failure, List<String> plugins) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            for (var frame : cause.getStackTrace()) {
                if (plugins.contains(frame.getClassName())) {
                    return "broker-plugin " + frame.getClassName() + ": ";
                }
            }
        }
        return "";
    }

    private static void settle(Configuration artemis, Path home) {
        artemis.setJournalDirectory(below(home, artemis.getJournalDirectory()));
        artemis.setBindingsDirectory(below(home, artemis.getBindingsDirectory()));
        artemis.setPagingDirectory(below(home, artemis.getPagingDirectory()));
        artemis.setLargeMessagesDirectory(below(home, artemis.getLargeMessagesDirectory()));
    }

    private static String below(Path home, String directory) {
        return home.resolve(directory).normalize().toAbsolutePath().toString();
    }

    /** The properties of the {@code <broker-plugin>} element of the same class; where the file has none, this one's usual ones. */
    public Map<String, String> pluginSettings(PluginSettings plugin) {
        return ours.stream()
                .filter(plugin.getClass()::isInstance)
                .findFirst()
                .map(PluginSettings::properties)
                .orElseGet(plugin::usualProperties);
    }

    /** Whether the file is one of Artemis alone, without elements of ours: its acceptors move as a whole. */
    public boolean isOfArtemisAlone() {
        return ours.isEmpty();
    }

    /** What an operator should know of the file, although it can be used. */
    public List<String> warnings() {
        var warnings = new ArrayList<>(ignoredProtocols);
        if (!xml.passedOver().isEmpty()) {
            warnings.add("ignored settings (run 'quorummq check' for details): "
                    + xml.passedOver().stream()
                            .map(note -> note.element().getTagName())
                            .collect(Collectors.joining(", ")));
        }
        return warnings;
    }

    /** Describes the protocols that acceptors name but do not serve. */
    public List<String> ignoredProtocols() {
        return ignoredProtocols;
    }

    /** The settings that have no effect or do not work as written. Opens the key stores of the acceptors. */
    public List<Finding> findings() {
        return Stream.of(
                        propertyFindings,
                        SystemPropertyOverrides.findings(artemis),
                        SecurityReview.of(artemis, xml, properties))
                .flatMap(List::stream)
                .toList();
    }

    /** A probe for each acceptor, which tells whether it could be opened. */
    public List<AcceptorProbe> acceptorProbes() {
        return artemis.getAcceptorConfigurations().stream()
                .map(AcceptorProbe::new)
                .toList();
    }

    /** The entries of {@code broker.properties} that must be the same on all nodes of a cluster, as text. */
    public String clusterWideProperties() {
        return properties.clusterWide();
    }

    /** Whether it has {@code <security-settings>}; without them every credential may do everything. */
    public boolean hasPermissions() {
        return Permissions.areSetIn(artemis);
    }

    /** Where this was read. */
    public Path file() {
        return xml.file();
    }

    /** What the file includes. */
    public List<Path> included() {
        return xml.included();
    }

    /**
     * The same without plugins, without anything that reaches other brokers, and with one acceptor, on a free port of this machine
     * alone: for an engine that only this process uses.
     */
    public BrokerConfiguration secluded() {
        List.copyOf(artemis.getBrokerPlugins()).forEach(artemis::unRegisterBrokerPlugin);
        artemis.setBridgeConfigurations(new ArrayList<>())
                .setConnectorServiceConfigurations(new ArrayList<>())
                .clearAMQPConnectionConfigurations()
                .setMetricsConfiguration(new MetricsConfiguration())
                .setJMXManagementEnabled(false)
                .setCriticalAnalyzer(false);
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

    /** Below this many free bytes on the disk sends are refused, whatever share of the disk the file allows. */
    public long minDiskFreeBytes() {
        return artemis.getMinDiskFree() > 0 ? artemis.getMinDiskFree() : UsualSettings.MIN_DISK_FREE_BYTES;
    }

    /** The free space below which sends are rejected on a disk of this size, including the share of {@code max-disk-usage}. */
    public long requiredFreeBytes(long diskBytes) {
        return Math.max(minDiskFreeBytes(), DiskLimit.of(artemis).requiredFreeBytes(diskBytes));
    }

    /** The size of every file of the message journal, in bytes. */
    public long journalFileBytes() {
        return artemis.getJournalFileSize();
    }

    /**
     * Finds, before anything is opened, what would keep the engine from starting.
     *
     * @throws ConfigurationException if an acceptor or a property of {@link QueuePlugin} cannot be used
     */
    public void requireUsable() {
        new AcceptorChecks(this).requireUsable();
        EngineSettings.of(pluginSettings(new QueuePlugin()));
    }

    /** The endpoints that the engine will open: each acceptor that listens on a port. */
    public List<Acceptor> acceptors() {
        return artemis.getAcceptorConfigurations().stream()
                .filter(acceptor -> acceptor.getParams().containsKey(TransportConstants.PORT_PROP_NAME))
                .map(BrokerConfiguration::acceptor)
                .toList();
    }

    /** The endpoints that serve this protocol, such as {@code STOMP}. */
    public List<Acceptor> acceptorsOf(String protocol) {
        return artemis.getAcceptorConfigurations().stream()
                .filter(acceptor -> acceptor.getParams().containsKey(TransportConstants.PORT_PROP_NAME))
                .filter(acceptor -> AcceptorProtocols.serves(acceptor, protocol))
                .map(BrokerConfiguration::acceptor)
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

    Configuration artemis() {
        return artemis;
    }

    private static String firstLine(Throwable failure) {
        var cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        var text = cause instanceof ClassNotFoundException
                ? "class " + cause.getMessage() + " was not found; put its jar into lib/ in the instance directory"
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
     * Where JMS and AMQP clients connect.
     *
     * @param isTls whether what passes there is encrypted
     * @param isAmqpAlone whether Artemis' own client is not served there
     */
    public record Acceptor(String name, String host, int port, boolean isTls, boolean isAmqpAlone) {}
}
