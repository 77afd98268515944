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

/** The XML elements of a {@code broker.xml} and the files that it includes, with placeholders resolved. */
public final class BrokerXml {
    private static final String CORE = "core";

    private final Path file;
    private final Element core;
    private final Optional<Element> jms;
    private final List<Path> included;
    private List<ConfigFault> ignored = List.of();

    private BrokerXml(Path file, Element core, Optional<Element> jms, List<Path> included) {
        this.file = file;
        this.core = core;
        this.jms = jms;
        this.included = List.copyOf(included);
    }

    /**
     * Reads the current contents of the file.
     *
     * @param home the value of {@code ${artemis.instance}}
     * @throws ConfigurationException if the file is missing, is not XML, or has no {@code <core>} element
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

    /** Converts a document whose placeholders are resolved. */
    static BrokerXml of(BrokerDocument source, Path file) {
        var document = emptyDocument();
        source.root().appendTo(document);
        return new BrokerXml(file, first(document, CORE).orElseThrow(), first(document, "jms"), List.of());
    }

    /** Returns an immutable copy of the elements, which no other thread may be reading. */
    BrokerDocument document() {
        return BrokerDocument.of(core.getOwnerDocument(), file);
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

    /** Returns the {@code <core>} element, which Artemis parses. */
    public Element core() {
        return core;
    }

    /** Returns the elements with the given name at any depth below {@link #core()}. */
    public List<Element> elements(String name) {
        var elements = core.getElementsByTagName(name);
        return IntStream.range(0, elements.getLength())
                .mapToObj(i -> (Element) elements.item(i))
                .toList();
    }

    /** Returns the included files. */
    public List<Path> included() {
        return included;
    }

    /** Returns the elements that violate Artemis' schema or that QuorumMQ rejects as unsupported. */
    public List<ConfigFault> faults() {
        var refused = UnsupportedElements.rejected(core);
        var elements = refused.stream().map(ConfigFault::element).toList();
        return Stream.concat(
                        refused.stream(),
                        SchemaCheck.faults(core).stream().filter(fault -> !elements.contains(fault.element())))
                .sorted(ConfigFault.IN_ORDER)
                .toList();
    }

    /** Removes the elements that QuorumMQ ignores. */
    public void removeIgnoredElements() {
        ignored = UnsupportedElements.removeIgnored(core).stream()
                .sorted(ConfigFault.IN_ORDER)
                .toList();
    }

    /** Returns the ignored elements that were removed, each with an explanation of what QuorumMQ does instead. */
    public List<ConfigFault> ignoredElements() {
        return ignored;
    }

    /** Removes a descendant of {@link #core()}. Does nothing for the core element itself. */
    public void remove(Element element) {
        var parent = element.getParentNode();
        if (parent != null && !element.equals(core)) {
            parent.removeChild(element);
        }
    }

    /** Returns the {@code <jms>} element, in which Artemis 1 declared queues and topics. */
    public Optional<Element> jms() {
        return jms;
    }
}
