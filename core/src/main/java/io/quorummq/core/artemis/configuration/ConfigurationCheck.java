/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.PropertiesFile.Entry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.w3c.dom.Element;

/**
 * Finds all errors in {@code broker.xml} and {@code broker.properties} that would prevent a node from starting, and
 * reports the location of each.
 */
public final class ConfigurationCheck {
    /** The maximum number of errors to report. More than this suggests that the wrong file was given. */
    private static final int FAULTS_MAX = 50;

    private final BrokerXml xml;
    private final Path home;
    private final Consumer<BrokerConfiguration> reader;
    private final List<ConfigFault> unfit;
    private final List<String> unfitProperties;
    private BrokerProperties properties;

    /**
     * Reads the file without opening any of the resources that it configures.
     *
     * @param reader reads the settings of other components from the configuration, and throws
     *     {@link ConfigurationException} if they are invalid
     * @throws ConfigurationException if the file cannot be read as XML
     */
    public ConfigurationCheck(Path file, Path home, Consumer<BrokerConfiguration> reader) {
        this(BrokerXml.read(file, home), BrokerProperties.beside(file, home), home, reader);
    }

    ConfigurationCheck(BrokerXml xml, BrokerProperties properties, Path home, Consumer<BrokerConfiguration> reader) {
        this.xml = xml;
        this.home = home;
        this.reader = reader;
        this.unfit = xml.faults();
        unfit.forEach(fault -> xml.remove(fault.element()));
        xml.removeIgnoredElements();
        this.properties = properties;
        this.unfitProperties = properties.faults();
    }

    /** Returns a note for each ignored setting that explains what QuorumMQ does instead. */
    public List<String> notes() {
        return xml.ignoredElements().stream().map(ConfigFault::toString).toList();
    }

    /**
     * Returns one line per error; an empty list means that the file is usable. After each error, the offending element
     * is removed and the rest is parsed again.
     */
    public List<String> faults() {
        var found = new ArrayList<>(unfit);
        var ofNoElement = new ArrayList<>(unfitProperties);
        for (var words = firstError();
                words.isPresent() && found.size() + ofNoElement.size() < FAULTS_MAX;
                words = firstError()) {
            var property = removePropertyThatCauses(words.get());
            if (property.isPresent()) {
                ofNoElement.add(BrokerProperties.describe(property.get(), words.get()));
                continue;
            }
            var culprit = new ConfigErrorLocator(this::firstError, words.get()).locateIn(xml.core());
            if (culprit.equals(xml.core())) {
                ofNoElement.add(xml.file() + ": " + words.get());
                break;
            }
            found.add(new ConfigFault(culprit, withElementName(culprit, words.get())));
            // Without the property, a user's plugin would report it as missing.
            var isOfPlugin = words.get().startsWith("broker-plugin ")
                    && culprit.getTagName().equals("property");
            xml.remove(isOfPlugin ? (Element) culprit.getParentNode() : culprit);
        }
        return Stream.concat(
                        found.stream().sorted(ConfigFault.IN_ORDER).map(ConfigFault::toString), ofNoElement.stream())
                .toList();
    }

    /**
     * Returns the configuration without the elements and properties that {@link #faults()} has reported, or empty if it
     * is still unusable.
     */
    public Optional<BrokerConfiguration> remainder() {
        try {
            return Optional.of(BrokerConfiguration.of(xml, properties, home));
        } catch (ConfigurationException reportedAsFault) {
            return Optional.empty();
        }
    }

    /**
     * Finds the property that causes the given error by bisection, and removes it. Returns empty if the error also
     * occurs without any properties.
     */
    private Optional<Entry> removePropertyThatCauses(String error) {
        var entries = properties.applied();
        if (entries.isEmpty() || occursWith(List.of(), error)) {
            return Optional.empty();
        }
        var tooFew = 0;
        var enough = entries.size();
        while (enough - tooFew > 1) {
            var middle = (tooFew + enough) / 2;
            if (occursWith(entries.subList(0, middle), error)) {
                enough = middle;
            } else {
                tooFew = middle;
            }
        }
        var cause = entries.get(enough - 1);
        properties = properties.without(cause);
        return Optional.of(cause);
    }

    private boolean occursWith(List<Entry> entries, String error) {
        return firstError(properties.limitedTo(entries)).filter(error::equals).isPresent();
    }

    private static String withElementName(Element culprit, String words) {
        return words.contains(culprit.getTagName()) ? words : "<" + culprit.getTagName() + ">: " + words;
    }

    private Optional<String> firstError() {
        return firstError(properties);
    }

    private Optional<String> firstError(BrokerProperties overrides) {
        try {
            reader.accept(BrokerConfiguration.of(xml, overrides, home));
            return Optional.empty();
        } catch (ConfigurationException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
