/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.ConfigurationException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Document;
import org.w3c.dom.Element;

/** The elements of a {@code broker.xml} and of the files that it includes, with placeholders filled in. */
public final class BrokerXml {
    private static final String CORE = "core";

    private final Path file;
    private final Element core;
    private final Optional<Element> jms;
    private final List<Path> included;
    private List<Fault> passedOver = List.of();

    private BrokerXml(Path file, Element core, Optional<Element> jms, List<Path> included) {
        this.file = file;
        this.core = core;
        this.jms = jms;
        this.included = List.copyOf(included);
    }

    /**
     * Reads the file as it is now.
     *
     * @param home what {@code ${artemis.instance}} means
     * @throws ConfigurationException if it is missing, is no XML, or has no {@code <core>}
     */
    public static BrokerXml read(Path file, Path home) {
        if (!Files.isReadable(file)) {
            throw new ConfigurationException("configuration file " + file + " does not exist or is not readable");
        }
        var document = emptyDocument();
        var included = new ArrayList<Path>();
        new ElementReader(file, home, document, included).read();
        var core = first(document, CORE)
                .orElseThrow(() ->
                        new ConfigurationException(file + " is not a valid broker.xml: it has no <core> element"));
        return new BrokerXml(file, core, first(document, "jms"), included);
    }

    static Document emptyDocument() {
        try {
            return DocumentBuilderFactory.newInstance().newDocumentBuilder().newDocument();
        } catch (ParserConfigurationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Optional<Element> first(Document document, String name) {
        return Optional.ofNullable((Element) document.getElementsByTagName(name).item(0));
    }

    public Path file() {
        return file;
    }

    /** What Artemis reads. */
    public Element core() {
        return core;
    }

    /** The elements of this name at any depth of {@link #core()}. */
    public List<Element> elements(String name) {
        var elements = core.getElementsByTagName(name);
        return IntStream.range(0, elements.getLength())
                .mapToObj(i -> (Element) elements.item(i))
                .toList();
    }

    /** Those that it includes. */
    public List<Path> included() {
        return included;
    }

    /** What Artemis' schema does not allow, and what cannot be done here. */
    public List<Fault> faults() {
        var refused = ForeignElements.refused(core);
        var elements = refused.stream().map(Fault::element).toList();
        return Stream.concat(
                        refused.stream(),
                        SchemaCheck.faults(core).stream().filter(fault -> !elements.contains(fault.element())))
                .sorted(Fault.IN_ORDER)
                .toList();
    }

    /** Takes out what has no meaning here. */
    public void passOver() {
        passedOver =
                ForeignElements.passOver(core).stream().sorted(Fault.IN_ORDER).toList();
    }

    /** What was taken out, and what is done here instead. */
    public List<Fault> passedOver() {
        return passedOver;
    }

    /** Goes on without an element of {@link #core()}, if it is not that itself. */
    public void remove(Element element) {
        var parent = element.getParentNode();
        if (parent != null && !element.equals(core)) {
            parent.removeChild(element);
        }
    }

    /** Queues and topics as Artemis 1 declared them. */
    public Optional<Element> jms() {
        return jms;
    }
}
