/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.Digests;
import io.quorummq.core.artemis.configuration.BrokerDocument;
import io.quorummq.core.file.XmlFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;

/**
 * A fingerprint of the {@code broker.xml} settings that must be identical on all nodes, because any node may become the
 * leader. It covers addresses, settings, diverts and sizes, but not node-specific names, ports, directories and
 * plugins.
 *
 * @param hash the hash of all settings that must be identical
 * @param journalFileBytes the journal file size, which is fixed for the lifetime of a cluster because Artemis moves
 *     journal files of a different size aside
 */
public record BrokerConfigFingerprint(String hash, long journalFileBytes) {
    private static final int HASH_BYTES = 8;
    private static final Set<String> OWN = Set.of(
            "name",
            "acceptors",
            "connectors",
            "broker-plugins",
            "bindings-directory",
            "journal-directory",
            "paging-directory",
            "large-messages-directory",
            "min-disk-free",
            "max-disk-usage",
            "disk-scan-period");

    /**
     * Computes the fingerprint of a configuration, given the journal file size as Artemis resolves it.
     *
     * @param included the included files, whose entire contents are hashed
     * @param properties the entries of {@code broker.properties} that must be identical on all nodes
     */
    public static BrokerConfigFingerprint of(
            Path brokerXml, List<Path> included, String properties, long journalFileBytes) {
        try {
            var builder = DocumentBuilderFactory.newInstance().newDocumentBuilder();
            builder.setEntityResolver((name, place) -> new InputSource(new StringReader("")));
            var document = builder.parse(new InputSource(new StringReader(XmlFile.read(brokerXml))));
            var text = new StringBuilder();
            append(document.getDocumentElement(), text);
            for (var file : included) {
                text.append(XmlFile.read(file));
            }
            return new BrokerConfigFingerprint(hashOf(text + properties), journalFileBytes);
        } catch (ParserConfigurationException | SAXException | IOException e) {
            throw new ConfigurationException(brokerXml + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Computes the fingerprint without the live settings, for a cluster in which an applied revision replaces them. */
    public static BrokerConfigFingerprint ofRestartSections(
            BrokerDocument document, String properties, long journalFileBytes) {
        var sections = new TreeMap<>(document.restartSections());
        sections.keySet().removeAll(OWN);
        return new BrokerConfigFingerprint(hashOf(String.join("", sections.values()) + properties), journalFileBytes);
    }

    private static String hashOf(String text) {
        return HexFormat.of().formatHex(Digests.sha256(text.getBytes(UTF_8)), 0, HASH_BYTES);
    }

    /**
     * Appends the canonical form of an element. Comments, whitespace and attribute order are ignored, but element order
     * is significant.
     */
    private static void append(Element element, StringBuilder text) {
        if (OWN.contains(element.getLocalName() == null ? element.getTagName() : element.getLocalName())) {
            return;
        }
        text.append('<').append(element.getTagName());
        var attributes = new TreeMap<String, String>();
        for (int i = 0; i < element.getAttributes().getLength(); i++) {
            var attribute = element.getAttributes().item(i);
            attributes.put(attribute.getNodeName(), attribute.getNodeValue());
        }
        attributes.forEach(
                (name, value) -> text.append(' ').append(name).append('=').append(value));
        text.append('>');
        for (Node child = element.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child instanceof Element inner) {
                append(inner, text);
            } else if (child.getNodeType() == Node.TEXT_NODE || child.getNodeType() == Node.CDATA_SECTION_NODE) {
                text.append(child.getNodeValue().strip());
            }
        }
        text.append("</>");
    }
}
