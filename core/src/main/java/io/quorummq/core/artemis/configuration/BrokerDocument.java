/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.ConfigurationException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.w3c.dom.Document;
import org.w3c.dom.Element;

/**
 * The contents of a {@code broker.xml} in canonical form, with included files inlined. It separates the <em>live
 * settings</em>, which can change while the broker runs, from the sections that need a restart.
 */
public final class BrokerDocument {
    /** Takes the place of the file name in errors about a document that was parsed from text. */
    static final Path TEXT_ORIGIN = Path.of("applied configuration");

    private static final String SECURITY = "security-settings";
    private static final String SECURITY_PLUGIN = "security-setting-plugin";
    private static final String CONNECTORS = "connectors";
    private static final String BROKER_PLUGINS = "broker-plugins";
    private static final Set<String> LIVE_SECTIONS =
            Set.of("address-settings", SECURITY, "addresses", "queues", "diverts", "bridges");
    private static final Set<String> PLUGIN_SECTIONS = Set.of(BROKER_PLUGINS, "metrics", "metrics-plugin");
    private static final Pattern TEXT_LOCATION = Pattern.compile(TEXT_ORIGIN + " line (\\d{1,9})");

    private final XmlElement core;
    /** The legacy {@code <jms>} element, if there is one. */
    private final List<XmlElement> siblings;

    private BrokerDocument(XmlElement core, List<XmlElement> siblings) {
        this.core = core;
        this.siblings = siblings;
    }

    /**
     * Reads a file and the files that it includes. Placeholders are kept, except in the names of included files.
     *
     * @throws ConfigurationException if the file is missing, is not XML, or has no {@code <core>} element
     */
    public static BrokerDocument read(Path file, Path home) {
        if (!Files.isReadable(file)) {
            throw new ConfigurationException("configuration file " + file + " does not exist or is not readable");
        }
        var document = BrokerXml.emptyDocument();
        ElementReader.keepingPlaceholders(file, home, document).read();
        return of(document, file);
    }

    /**
     * Parses the result of {@link #text()}. The text cannot include files.
     *
     * @throws ConfigurationException if the text is not XML, or has no {@code <core>} element
     */
    public static BrokerDocument parse(String text) {
        var document = BrokerXml.emptyDocument();
        ElementReader.keepingPlaceholders(TEXT_ORIGIN, TEXT_ORIGIN, document).readText(text);
        return of(document, TEXT_ORIGIN);
    }

    /** Copies a DOM document, which no other thread may be using. */
    static BrokerDocument of(Document document, Path file) {
        var core = (Element) document.getElementsByTagName("core").item(0);
        if (core == null) {
            throw new ConfigurationException(file + " is not a valid broker.xml: it has no <core> element");
        }
        var jms = (Element) document.getElementsByTagName("jms").item(0);
        return new BrokerDocument(XmlElement.of(core), jms == null ? List.of() : List.of(XmlElement.of(jms)));
    }

    /** Returns the canonical text. Two documents with the same settings in the same order have the same text. */
    public String text() {
        return root().xml();
    }

    XmlElement root() {
        var parts = new ArrayList<>(List.of(core));
        parts.addAll(siblings);
        return new XmlElement("urn:activemq", "configuration", Map.of(), "", parts, core.location());
    }

    XmlElement core() {
        return core;
    }

    /** Replaces the locations in an error about {@link #text()} with the files and lines that this was read from. */
    public String locate(String error) {
        var lines = root().lines();
        return TEXT_LOCATION.matcher(error).replaceAll(found -> {
            var index = Integer.parseInt(found.group(1)) - 1;
            return Matcher.quoteReplacement(
                    index >= 0 && index < lines.size()
                            ? lines.get(index).location().toString()
                            : found.group());
        });
    }

    /** Returns a copy for display, in which passwords are hidden. */
    public BrokerDocument masked() {
        return new BrokerDocument(SecretMask.applyTo(core), siblings);
    }

    /**
     * Returns only the live settings: their sections, and the connectors that bridges use. Security settings that come
     * from a plugin are not live, so only the plugin's name is kept.
     */
    public BrokerDocument liveSettings() {
        var used = bridgeConnectors();
        var sections = new TreeMap<String, XmlElement>();
        for (var section : core.children()) {
            if (section.name().equals(CONNECTORS)) {
                sections.put(CONNECTORS, connectors(section, used, true));
            } else if (LIVE_SECTIONS.contains(section.name())) {
                var plugin = section.child(SECURITY_PLUGIN).map(found -> found.withChildren(List.of()));
                sections.put(
                        section.name(),
                        plugin.map(bare -> section.withChildren(List.of(bare))).orElse(section));
            }
        }
        sections.values()
                .removeIf(section ->
                        section.children().isEmpty() && section.text().isEmpty());
        return new BrokerDocument(core.withChildren(List.copyOf(sections.values())), List.of());
    }

    /** Returns the names of the address settings that the document has for exactly this match. */
    public List<String> addressSettingsOf(String match) {
        return core().descendants("address-setting").stream()
                .filter(setting -> setting.attribute("match").equals(match))
                .flatMap(setting -> setting.children().stream())
                .map(XmlElement::name)
                .toList();
    }

    private Set<String> bridgeConnectors() {
        return core.child("bridges").stream()
                .flatMap(bridges -> bridges.descendants("connector-ref").stream())
                .map(XmlElement::text)
                .collect(Collectors.toSet());
    }

    private static XmlElement connectors(XmlElement section, Set<String> names, boolean areKept) {
        return section.withChildren(section.children().stream()
                .filter(connector -> names.contains(connector.attribute("name")) == areKept)
                .toList());
    }

    boolean hasSecurityPlugin() {
        return core.child(SECURITY)
                .flatMap(section -> section.child(SECURITY_PLUGIN))
                .isPresent();
    }

    /**
     * Returns a copy in which the live settings are those of the other document. If either one takes its permissions
     * from a plugin, this document's security settings stay.
     */
    BrokerDocument withLiveSettingsOf(BrokerDocument other) {
        var live = other.liveSettings().core;
        var replaced = new HashSet<>(LIVE_SECTIONS);
        if (hasSecurityPlugin() || other.hasSecurityPlugin()) {
            replaced.remove(SECURITY);
        }
        var sections = new ArrayList<>(core.children());
        sections.removeIf(section -> replaced.contains(section.name()));
        live.children().stream()
                .filter(section -> replaced.contains(section.name()))
                .forEach(sections::add);
        live.child(CONNECTORS).ifPresent(added -> {
            var names = added.children().stream()
                    .map(connector -> connector.attribute("name"))
                    .collect(Collectors.toSet());
            var all = new ArrayList<>(added.children());
            core.child(CONNECTORS)
                    .ifPresent(own -> all.addAll(connectors(own, names, false).children()));
            sections.removeIf(section -> section.name().equals(CONNECTORS));
            sections.add(added.withChildren(all));
        });
        return new BrokerDocument(core.withChildren(sections), siblings);
    }

    /** Returns a copy that can be parsed without creating any plugins but the broker plugins of the given classes. */
    BrokerDocument withoutPluginsExcept(Set<String> classNames) {
        var sections = new ArrayList<>(core.children());
        sections.removeIf(section -> PLUGIN_SECTIONS.contains(section.name())
                || section.child(SECURITY_PLUGIN).isPresent());
        core.child(BROKER_PLUGINS)
                .map(all -> all.withChildren(all.children().stream()
                        .filter(plugin -> classNames.contains(plugin.attribute("class-name")))
                        .toList()))
                .filter(kept -> !kept.children().isEmpty())
                .ifPresent(sections::add);
        return new BrokerDocument(core.withChildren(sections), siblings);
    }

    /** Returns the text of each section that needs a restart, by name. */
    public Map<String, String> restartSections() {
        return restartSections(bridgeConnectors());
    }

    private Map<String, String> restartSections(Set<String> liveConnectors) {
        var sections = new TreeMap<String, String>();
        for (var section : core.children()) {
            if (section.name().equals(CONNECTORS)) {
                Optional.of(connectors(section, liveConnectors, false))
                        .filter(rest -> !rest.children().isEmpty())
                        .ifPresent(rest -> sections.put(CONNECTORS, rest.xml()));
            } else if (!LIVE_SECTIONS.contains(section.name())
                    || section.child(SECURITY_PLUGIN).isPresent()) {
                sections.put(section.name(), section.xml());
            }
        }
        siblings.forEach(sibling -> sections.put(sibling.name(), sibling.xml()));
        return sections;
    }

    /** Returns the names of the sections that need a restart and differ in the other document. */
    public List<String> restartSectionsChangedIn(BrokerDocument other) {
        var live = new HashSet<>(bridgeConnectors());
        live.addAll(other.bridgeConnectors());
        return differences(restartSections(live), other.restartSections(live));
    }

    /** Returns the names of the live sections that differ in the other document. */
    public List<String> liveSectionsChangedIn(BrokerDocument other) {
        return differences(liveSections(), other.liveSections());
    }

    private Map<String, String> liveSections() {
        return liveSettings().core.children().stream().collect(Collectors.toMap(XmlElement::name, XmlElement::xml));
    }

    private static List<String> differences(Map<String, String> one, Map<String, String> other) {
        var names = new TreeSet<>(one.keySet());
        names.addAll(other.keySet());
        names.removeIf(name -> Objects.equals(one.get(name), other.get(name)));
        return List.copyOf(names);
    }
}
