/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.XmlFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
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
 * What in a node's {@code broker.xml} must be alike on all nodes of a cluster, since any of them may lead: addresses, settings,
 * diverts, sizes; not names, ports, directories and plugins, which are a node's own.
 *
 * @param hash of all that must be alike
 * @param journalFileBytes fixed for the life of a cluster: Artemis moves journal files of another size away
 */
public record BrokerBehaviour(String hash, long journalFileBytes) {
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
     * Reads the file, with Artemis' own idea of the journal's file size.
     *
     * @param included the files that it includes, which count as a whole
     * @param properties the entries of {@code broker.properties} that must be alike
     */
    public static BrokerBehaviour of(Path brokerXml, List<Path> included, String properties, long journalFileBytes) {
        try {
            var builder = DocumentBuilderFactory.newInstance().newDocumentBuilder();
            builder.setEntityResolver((name, place) -> new InputSource(new StringReader("")));
            var document = builder.parse(new InputSource(new StringReader(XmlFile.read(brokerXml))));
            var text = new StringBuilder();
            append(document.getDocumentElement(), text);
            for (var file : included) {
                text.append(XmlFile.read(file));
            }
            text.append(properties);
            var digest =
                    MessageDigest.getInstance("SHA-256").digest(text.toString().getBytes(UTF_8));
            return new BrokerBehaviour(HexFormat.of().formatHex(digest, 0, HASH_BYTES), journalFileBytes);
        } catch (ParserConfigurationException | SAXException | IOException | NoSuchAlgorithmException e) {
            throw new ConfigurationException(brokerXml + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Comments, white space and the order of attributes do not matter; the order of elements does. */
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
