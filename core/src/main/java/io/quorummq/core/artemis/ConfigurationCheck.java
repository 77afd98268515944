/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BrokerProperties;
import io.quorummq.core.artemis.configuration.BrokerXml;
import io.quorummq.core.artemis.configuration.Culprit;
import io.quorummq.core.artemis.configuration.Fault;
import io.quorummq.core.file.PropertiesFile.Entry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.w3c.dom.Element;

/** Finds everything in a {@code broker.xml} and its {@code broker.properties} that keeps a node from starting, each with its place. */
public final class ConfigurationCheck {
    /** Who has more began with another file. */
    private static final int FAULTS_MAX = 50;

    private final BrokerXml xml;
    private final Path home;
    private final Consumer<BrokerConfiguration> reader;
    private final List<Fault> unfit;
    private final List<String> unfitProperties;
    private BrokerProperties properties;

    /**
     * Reads the file; nothing of what it configures is opened.
     *
     * @param reader whoever else takes settings from the file, and refuses them with a {@link ConfigurationException}
     * @throws ConfigurationException if the file cannot be read as XML
     */
    public ConfigurationCheck(Path file, Path home, Consumer<BrokerConfiguration> reader) {
        this.xml = BrokerXml.read(file, home);
        this.home = home;
        this.reader = reader;
        this.unfit = xml.faults();
        unfit.forEach(fault -> xml.remove(fault.element()));
        xml.passOver();
        this.properties = BrokerProperties.beside(file, home);
        this.unfitProperties = properties.faults();
    }

    /** What is passed over, and what is done here instead. */
    public List<String> notes() {
        return xml.passedOver().stream().map(Fault::toString).toList();
    }

    /** One line for each; a file without any can be used. Each fault's element is left out then, and the rest is read again. */
    public List<String> faults() {
        var found = new ArrayList<>(unfit);
        var ofNoElement = new ArrayList<>(unfitProperties);
        for (var words = refusal();
                words.isPresent() && found.size() + ofNoElement.size() < FAULTS_MAX;
                words = refusal()) {
            var property = removePropertyThatCauses(words.get());
            if (property.isPresent()) {
                ofNoElement.add(BrokerProperties.describe(property.get(), words.get()));
                continue;
            }
            var culprit = new Culprit(this::refusal, words.get()).in(xml.core());
            if (culprit.equals(xml.core())) {
                ofNoElement.add(xml.file() + ": " + words.get());
                break;
            }
            found.add(new Fault(culprit, named(culprit, words.get())));
            xml.remove(culprit);
        }
        return Stream.concat(found.stream().sorted(Fault.IN_ORDER).map(Fault::toString), ofNoElement.stream())
                .toList();
    }

    /** The configuration without the elements and properties that {@link #faults()} has reported; empty if even that is unusable. */
    public Optional<BrokerConfiguration> remainder() {
        try {
            return Optional.of(BrokerConfiguration.of(xml, properties, home));
        } catch (ConfigurationException reportedAsFault) {
            return Optional.empty();
        }
    }

    /** Bisects the properties for the entry that brings this error about; empty if it also occurs without any. */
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
        return refusal(properties.limitedTo(entries)).filter(error::equals).isPresent();
    }

    private static String named(Element culprit, String words) {
        return words.contains(culprit.getTagName()) ? words : "<" + culprit.getTagName() + ">: " + words;
    }

    private Optional<String> refusal() {
        return refusal(properties);
    }

    private Optional<String> refusal(BrokerProperties overrides) {
        try {
            reader.accept(BrokerConfiguration.of(xml, overrides, home));
            return Optional.empty();
        } catch (ConfigurationException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
