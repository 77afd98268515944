/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.FileFailure;
import io.quorummq.core.file.XmlFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParserFactory;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.Text;
import org.xml.sax.Attributes;
import org.xml.sax.InputSource;
import org.xml.sax.Locator;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import org.xml.sax.ext.DefaultHandler2;

/**
 * Parses one XML file into a document and records the location of each element. The JDK's own {@code xi:include}
 * support would report the location of the include for everything in the included file.
 */
final class ElementReader extends DefaultHandler2 {
    /** The schema needs about ten levels, and the code that reads the elements is recursive. */
    private static final String DEPTH_MAX = "100";

    private static final String ENTITY_SIZE_MAX = "50000000";
    private static final String XINCLUDE = "http://www.w3.org/2001/XInclude";
    private static final int INCLUDES_MAX = 20;

    private final Path file;
    private final Path home;
    private final List<Path> included;
    private final int depth;
    private final boolean keepsPlaceholders;
    private final Deque<Node> open = new ArrayDeque<>();
    private @Nullable Locator locator;
    /**
     * The number of open elements that are being skipped, because they are the fallback for an included file that
     * exists.
     */
    private int skipped;
    /** The error for an included file that is missing. Cleared when the include's fallback is found. */
    private @Nullable String missing;

    private boolean mayInclude = true;

    /**
     * Creates a reader.
     *
     * @param included collects the other files that are read
     */
    ElementReader(Path file, Path home, Node parent, List<Path> included) {
        this(file, home, parent, included, 0, false);
    }

    private ElementReader(
            Path file, Path home, Node parent, List<Path> included, int depth, boolean keepsPlaceholders) {
        this.file = file;
        this.home = home;
        this.included = included;
        this.depth = depth;
        this.keepsPlaceholders = keepsPlaceholders;
        open.push(parent);
    }

    /** Creates a reader that resolves placeholders only in the names of included files. */
    static ElementReader keepingPlaceholders(Path file, Path home, Node parent) {
        return new ElementReader(file, home, parent, new ArrayList<>(), 0, true);
    }

    /**
     * Parses the file.
     *
     * @throws ConfigurationException with the file and line, if the file is not XML or an included file cannot be
     *     read
     */
    void read() {
        parse(source(file));
    }

    /** Parses the text instead of the file. The text may come from another machine, so it cannot refer to files. */
    void readText(String text) {
        mayInclude = false;
        parse(new InputSource(new StringReader(text)));
    }

    private void parse(InputSource source) {
        try {
            var factory = SAXParserFactory.newInstance();
            factory.setNamespaceAware(true);
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", !mayInclude);
            var reader = factory.newSAXParser().getXMLReader();
            reader.setProperty("jdk.xml.maxElementDepth", DEPTH_MAX);
            // The JDK's defaults would limit the files that are included as entities to 100,000 characters and nodes.
            reader.setProperty("jdk.xml.maxGeneralEntitySizeLimit", ENTITY_SIZE_MAX);
            reader.setProperty("jdk.xml.totalEntitySizeLimit", ENTITY_SIZE_MAX);
            reader.setProperty("jdk.xml.entityReplacementLimit", ENTITY_SIZE_MAX);
            reader.setContentHandler(this);
            reader.setEntityResolver(this);
            reader.setErrorHandler(this);
            reader.parse(source);
        } catch (SAXParseException e) {
            var at = new SourceLocation(
                    e.getSystemId() == null ? file : IncludeResolver.path(e.getSystemId()), e.getLineNumber());
            throw new ConfigurationException(at + ": " + e.getMessage(), e);
        } catch (SAXException | IOException | ParserConfigurationException e) {
            throw new ConfigurationException(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    private InputSource source(Path of) {
        try {
            var text = XmlFile.read(of);
            var source =
                    new InputSource(new StringReader(keepsPlaceholders ? text : new Placeholders(home).fill(text)));
            source.setSystemId(of.toUri().toString());
            return source;
        } catch (IOException e) {
            throw new ConfigurationException(of + " cannot be read: " + FileFailure.text(e), e);
        }
    }

    @Override
    public void setDocumentLocator(Locator of) {
        locator = of;
    }

    @Override
    public void startElement(String namespace, String name, String tag, Attributes attributes) {
        if (skipped > 0) {
            skipped++;
        } else if (!XINCLUDE.equals(namespace)) {
            open.push(open.element().appendChild(element(namespace, tag, attributes)));
        } else if ("include".equals(name)) {
            include(attributes);
        } else {
            // This is a fallback, and its content applies. If the included file existed, it would have been skipped.
            missing = null;
            open.push(open.element());
        }
    }

    private Element element(String namespace, String tag, Attributes attributes) {
        var document = open.element() instanceof Document itself
                ? itself
                : open.element().getOwnerDocument();
        var element = document.createElementNS(namespace.isEmpty() ? null : namespace, tag);
        for (var i = 0; i < attributes.getLength(); i++) {
            var of = attributes.getURI(i);
            element.setAttributeNS(of.isEmpty() ? null : of, attributes.getQName(i), attributes.getValue(i));
        }
        SourceLocation.remember(element, place());
        return element;
    }

    private void include(Attributes attributes) {
        if (!mayInclude) {
            throw new ConfigurationException(place() + ": xi:include is not allowed here");
        }
        var reference = attributes.getValue("href");
        if (reference == null
                || attributes.getValue("xpointer") != null
                || "text".equals(attributes.getValue("parse"))) {
            throw new ConfigurationException(
                    place() + ": xi:include can only include a whole XML file; allowed: href=\"FILE\"");
        }
        if (depth == INCLUDES_MAX) {
            throw new ConfigurationException(place() + ": includes are nested more than " + INCLUDES_MAX
                    + " levels deep; check for a circular include");
        }
        var other = resolve(file, reference);
        if (Files.exists(other)) {
            included.add(other);
            new ElementReader(other, home, open.element(), included, depth + 1, keepsPlaceholders).read();
            skipped = 1;
        } else {
            missing = place() + ": included file " + other + " does not exist";
            open.push(open.element());
        }
    }

    @Override
    public void endElement(String namespace, String name, String tag) {
        if (skipped > 0) {
            skipped--;
            return;
        }
        open.pop();
        if (missing != null) {
            throw new ConfigurationException(missing);
        }
    }

    /** Merges adjacent chunks of text into one node, because Artemis reads only the first text node of an element. */
    @Override
    public void characters(char[] text, int start, int length) {
        if (skipped == 0 && open.element() instanceof Element parent) {
            var piece = new String(text, start, length);
            if (parent.getLastChild() instanceof Text begun) {
                begun.appendData(piece);
            } else {
                parent.appendChild(parent.getOwnerDocument().createTextNode(piece));
            }
        }
    }

    /** Resolves external entities such as {@code <!ENTITY name SYSTEM "file">}. */
    @Override
    public InputSource resolveEntity(
            @Nullable String name, @Nullable String publicId, @Nullable String from, String reference) {
        var base = from == null ? file : IncludeResolver.path(from);
        var other = resolve(base, reference);
        included.add(other);
        return source(other);
    }

    private Path resolve(Path from, String reference) {
        var name = keepsPlaceholders ? new Placeholders(home).fill(reference) : reference;
        return new IncludeResolver(from, home).resolve(name, place());
    }

    private SourceLocation place() {
        var at = Objects.requireNonNull(locator);
        return new SourceLocation(
                at.getSystemId() == null ? file : IncludeResolver.path(at.getSystemId()), at.getLineNumber());
    }
}
