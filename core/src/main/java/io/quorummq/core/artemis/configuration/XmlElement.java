/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.Text;

/**
 * An immutable configuration element in canonical form: without comments, surrounding whitespace and schema locations,
 * and with its attributes in a fixed order. Unlike a DOM element, it can be shared between threads.
 */
record XmlElement(
        String namespace,
        String name,
        Map<String, String> attributes,
        String text,
        List<XmlElement> children,
        SourceLocation location) {
    /** The attributes that distinguish an element from its siblings. They are listed before the other attributes. */
    private static final List<String> KEYS = List.of("match", "name", "from", "type", "key");

    /** One line of the canonical text, and the origin of the element on it. */
    record Line(String text, SourceLocation location) {}

    XmlElement {
        var sorted = new TreeMap<String, String>(
                Comparator.comparing((String key) -> !KEYS.contains(key)).thenComparing(Comparator.naturalOrder()));
        sorted.putAll(attributes);
        attributes = Collections.unmodifiableMap(new LinkedHashMap<>(sorted));
        children = List.copyOf(children);
    }

    /** Copies an element that {@link ElementReader} has read. */
    static XmlElement of(Element element) {
        var attributes = new LinkedHashMap<String, String>();
        for (var i = 0; i < element.getAttributes().getLength(); i++) {
            var attribute = element.getAttributes().item(i);
            if (attribute.getNamespaceURI() == null) {
                attributes.put(attribute.getNodeName(), attribute.getNodeValue());
            }
        }
        var text = new StringBuilder();
        var children = new ArrayList<XmlElement>();
        for (var child = element.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child instanceof Element inner) {
                children.add(of(inner));
            } else if (child instanceof Text piece) {
                text.append(piece.getData());
            }
        }
        return new XmlElement(
                Objects.requireNonNullElse(element.getNamespaceURI(), ""),
                element.getLocalName(),
                attributes,
                text.toString().strip(),
                children,
                SourceLocation.of(element));
    }

    /** Appends a DOM copy of this element to the parent. */
    void appendTo(Node parent) {
        var document = parent instanceof Document itself ? itself : parent.getOwnerDocument();
        var element = document.createElementNS(namespace.isEmpty() ? null : namespace, name);
        attributes.forEach((key, value) -> element.setAttributeNS(null, key, value));
        if (!text.isEmpty()) {
            element.appendChild(document.createTextNode(text));
        }
        SourceLocation.remember(element, location);
        parent.appendChild(element);
        children.forEach(child -> child.appendTo(element));
    }

    /** Returns the value of an attribute, or an empty string if it is absent. */
    String attribute(String key) {
        return attributes.getOrDefault(key, "");
    }

    /** Returns the element's name and its identifying attribute, such as {@code divert audit}. */
    String label() {
        return KEYS.stream()
                .filter(attributes::containsKey)
                .findFirst()
                .map(key -> name + " " + attribute(key))
                .orElse(name);
    }

    Optional<XmlElement> child(String wanted) {
        return children.stream().filter(child -> child.name.equals(wanted)).findFirst();
    }

    /** Returns the elements with the given name at any depth below this one. */
    List<XmlElement> descendants(String wanted) {
        return children.stream()
                .flatMap(child -> Stream.concat(
                        Stream.of(child).filter(one -> one.name.equals(wanted)), child.descendants(wanted).stream()))
                .toList();
    }

    XmlElement withChildren(List<XmlElement> others) {
        return new XmlElement(namespace, name, attributes, text, others, location);
    }

    /** Returns the canonical text, which has one element per line. */
    String xml() {
        return lines().stream().map(line -> line.text() + "\n").collect(Collectors.joining());
    }

    List<Line> lines() {
        var lines = new ArrayList<Line>();
        write("", "", lines);
        return lines;
    }

    private void write(String indent, String inherited, List<Line> lines) {
        var start = new StringBuilder(indent).append('<').append(name);
        if (!namespace.equals(inherited)) {
            start.append(attributeText("xmlns", namespace));
        }
        attributes.forEach((key, value) -> start.append(attributeText(key, value)));
        var end = "</" + name + ">";
        if (children.isEmpty()) {
            lines.add(new Line(start + (text.isEmpty() ? "/>" : ">" + escape(text) + end), location));
            return;
        }
        lines.add(new Line(start + ">" + escape(text), location));
        children.forEach(child -> child.write(indent + "  ", namespace, lines));
        lines.add(new Line(indent + end, location));
    }

    private static String attributeText(String key, String value) {
        return " " + key + "=\"" + escape(value).replace("\"", "&quot;") + "\"";
    }

    private static String escape(String value) {
        return value.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\n", "&#10;")
                .replace("\r", "&#13;")
                .replace("\t", "&#9;");
    }
}
