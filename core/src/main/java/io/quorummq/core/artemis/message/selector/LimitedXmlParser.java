/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParserFactory;
import org.w3c.dom.DOMImplementation;
import org.w3c.dom.Document;
import org.w3c.dom.Node;
import org.xml.sax.Attributes;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.ext.DefaultHandler2;

/**
 * Builds the tree of one untrusted XML document, and stops as soon as building and searching it could take more than the
 * given memory. Text stays in small adjacent nodes, which XPath treats as one.
 */
final class LimitedXmlParser extends DefaultHandler2 {
    /** The JDK's defaults would reject ordinary documents, such as one with 100,000 escaped characters. Zero is no limit. */
    private static final Map<String, Integer> LIMITS = Map.of(
            "jdk.xml.maxElementDepth", 500,
            "jdk.xml.elementAttributeLimit", 10_000,
            "jdk.xml.entityExpansionLimit", 64_000,
            "jdk.xml.totalEntitySizeLimit", 1_000_000,
            "jdk.xml.maxGeneralEntitySizeLimit", 0,
            "jdk.xml.maxParameterEntitySizeLimit", 1_000_000,
            "jdk.xml.entityReplacementLimit", 3_000_000);

    private static final int ELEMENT_BYTES = 96;
    private static final int ATTRIBUTE_BYTES = 192;
    private static final int STRING_BYTES = 64;
    private static final int DISTINCT_NAME_BYTES = 320;

    /** For each character of the longest attribute, comment or CDATA section, which the parser buffers as a whole. */
    private static final int BUFFER_BYTES = 3;

    /** For each character of a DTD, whose declarations the parser keeps. */
    private static final int DTD_BYTES = 64;

    private static final DOMImplementation DOM = domImplementation();

    private final long bytesMax;
    private final IntUnaryOperator textCopies;
    private final Document document = DOM.createDocument(null, null, null);
    private final Set<String> names = new HashSet<>();
    private Node parent = document;
    private int depth;
    private int deepest;
    private long nodeBytes;
    private long characters;
    private long buffered;
    private long mostBuffered;
    private boolean isInDtd;
    private boolean isLatin = true;

    /** The function returns how often a search can hold the text of a document of a given depth in memory. */
    LimitedXmlParser(long bytesMax, IntUnaryOperator textCopies) {
        this.bytesMax = bytesMax;
        this.textCopies = textCopies;
    }

    private static DOMImplementation domImplementation() {
        try {
            return DocumentBuilderFactory.newDefaultInstance()
                    .newDocumentBuilder()
                    .getDOMImplementation();
        } catch (ParserConfigurationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns whether a document has exceeded a limit of the JDK's parser, whose error codes are the same in all languages. */
    static boolean isLimit(SAXException failure) {
        return String.valueOf(failure.getMessage()).startsWith("JAXP0001");
    }

    Document parse(Reader text) throws IOException, SAXException, ParserConfigurationException {
        // A parser that is reused would keep its largest buffers and all names.
        var parser = SAXParserFactory.newDefaultNSInstance().newSAXParser();
        for (var limit : LIMITS.entrySet()) {
            parser.setProperty(limit.getKey(), limit.getValue().toString());
        }
        parser.setProperty("http://xml.org/sax/properties/lexical-handler", this);
        parser.setProperty(XMLConstants.ACCESS_EXTERNAL_DTD, "");
        parser.getXMLReader().setFeature("http://xml.org/sax/features/namespace-prefixes", true);
        parser.getXMLReader().setFeature("http://xml.org/sax/features/xmlns-uris", true);
        document.setStrictErrorChecking(false);
        parser.parse(new InputSource(new CountingReader(text)), this);
        return document;
    }

    @Override
    public InputSource resolveEntity(String name, String publicId, String baseUri, String systemId) {
        return new InputSource(new StringReader(""));
    }

    @Override
    public void startDTD(String name, String publicId, String systemId) {
        isInDtd = true;
    }

    @Override
    public void endDTD() {
        isInDtd = false;
    }

    @Override
    public void startElement(String uri, String localName, String name, Attributes attributes) {
        depth++;
        deepest = Math.max(deepest, depth);
        count(ELEMENT_BYTES + bytesOfName(uri, name), "");
        var element = document.createElementNS(uri, name);
        for (var i = 0; i < attributes.getLength(); i++) {
            count(ATTRIBUTE_BYTES + bytesOfName(attributes.getURI(i), attributes.getQName(i)), attributes.getValue(i));
            var attribute = document.createAttributeNS(attributes.getURI(i), attributes.getQName(i));
            attribute.setValue(attributes.getValue(i));
            element.setAttributeNode(attribute);
            if (attributes.getType(i).equals("ID")) {
                element.setIdAttributeNode(attribute, true);
            }
        }
        parent = parent.appendChild(element);
    }

    @Override
    public void endElement(String uri, String localName, String name) {
        depth--;
        parent = parent.getParentNode();
    }

    @Override
    public void characters(char[] piece, int start, int length) {
        var text = new String(piece, start, length);
        count(STRING_BYTES, text);
        parent.appendChild(document.createTextNode(text));
    }

    @Override
    public void processingInstruction(String target, String data) {
        count(ELEMENT_BYTES + STRING_BYTES + bytesOfName("", target), data);
        parent.appendChild(document.createProcessingInstruction(target, data));
    }

    /** Nodes share their names, but each one with a prefix has its own copy of the local name. */
    private long bytesOfName(String uri, String name) {
        var expanded = uri.isEmpty() ? name : uri + ' ' + name;
        return (names.add(expanded) ? DISTINCT_NAME_BYTES + 6L * expanded.length() : 0)
                + (name.contains(":") ? STRING_BYTES + 2L * name.length() : 0);
    }

    private void count(long bytes, String text) {
        nodeBytes += bytes;
        characters += text.length();
        isLatin = isLatin && text.chars().allMatch(character -> character <= 0xff);
        buffered = 0;
        requireMemory();
    }

    private void requireMemory() {
        // XPath collects text in a buffer of chars. Java stores strings of Latin-1 in half that space.
        var characterBytes = Character.BYTES + textCopies.applyAsInt(deepest) * (isLatin ? 1L : Character.BYTES);
        if (nodeBytes + (characters + buffered) * characterBytes + mostBuffered * BUFFER_BYTES > bytesMax) {
            throw new TooLargeException();
        }
    }

    /** The document needs more than the given memory. */
    static final class TooLargeException extends RuntimeException {}

    /** Counts the characters that the parser has read and not yet reported. */
    private final class CountingReader extends FilterReader {
        CountingReader(Reader text) {
            super(text);
        }

        @Override
        public int read(char[] piece, int start, int length) throws IOException {
            var count = super.read(piece, start, length);
            for (var i = 0; i < count; i++) {
                isLatin &= piece[start + i] <= 0xff;
                nodeBytes += isInDtd ? DTD_BYTES : 0;
                buffered++;
            }
            mostBuffered = Math.max(mostBuffered, buffered);
            requireMemory();
            return count;
        }
    }
}
