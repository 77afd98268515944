/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.xml.XMLConstants;
import javax.xml.transform.dom.DOMSource;
import javax.xml.validation.Schema;
import javax.xml.validation.SchemaFactory;
import org.apache.activemq.artemis.utils.XMLUtil;
import org.w3c.dom.Element;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import org.xml.sax.helpers.DefaultHandler;

/** Validates configuration elements against Artemis' XML schema. */
final class SchemaCheck {
    private static final String CURRENT = "http://apache.org/xml/properties/dom/current-element-node";
    private static final String LOCALE = "http://apache.org/xml/properties/locale";
    private static final String CORE = "urn:activemq:core";
    private static final int NAMES_MAX = 12;
    private static final int ALIKE_MIN = 4;

    private static final Pattern CODE = Pattern.compile("^cvc-[^:]*: ");
    /** Matches the JDK validator's message for an unexpected element. */
    private static final Pattern UNEXPECTED =
            Pattern.compile("^Invalid content was found.*?(?: One of '\\{(.*)\\}' is expected\\.)?$");

    private static final Pattern NO_VALUE =
            Pattern.compile("^('.*') is not a valid value for '(\\w+)'\\.$", Pattern.DOTALL);
    private static final Map<String, String> ALLOWED =
            Map.of("boolean", "true or false", "integer", "an integer", "decimal", "a number", "double", "a number");

    private SchemaCheck() {}

    /** Holds the lazily compiled schema. Compiling it takes longer than all other processing of a file. */
    private static final class SchemaHolder {
        static final Schema SCHEMA = schema();

        private static Schema schema() {
            try {
                return SchemaFactory.newInstance(XMLConstants.W3C_XML_SCHEMA_NS_URI)
                        .newSchema(XMLUtil.findResource("schema/artemis-configuration.xsd"));
            } catch (SAXException e) {
                throw new IllegalStateException(
                        "the installation is incomplete: failed to load Artemis' configuration schema", e);
            }
        }
    }

    /** Returns all schema violations, at most one per element. */
    static List<ConfigFault> faults(Element core) {
        var found = new LinkedHashMap<Element, String>();
        var validator = SchemaHolder.SCHEMA.newValidator();
        try {
            validator.setProperty(LOCALE, Locale.ROOT);
            validator.setErrorHandler(new DefaultHandler() {
                @Override
                public void error(SAXParseException fault) throws SAXException {
                    var element = (Element) validator.getProperty(CURRENT);
                    // Keep the first error, which gives the reason. Later ones only say that the element is invalid.
                    found.putIfAbsent(element == null ? core : element, fault.getMessage());
                }
            });
            validator.validate(new DOMSource(core));
        } catch (SAXException | IOException e) {
            found.putIfAbsent(core, String.valueOf(e.getMessage()));
        }
        return found.entrySet().stream().map(SchemaCheck::fault).toList();
    }

    private static ConfigFault fault(Map.Entry<Element, String> found) {
        var element = found.getKey();
        var words = CODE.matcher(found.getValue()).replaceFirst("");
        var name = "<" + element.getTagName() + ">";
        if (!CORE.equals(element.getNamespaceURI())) {
            return new ConfigFault(element, name + " is not recognized without xmlns=\"" + CORE + "\"");
        }
        var unexpected = UNEXPECTED.matcher(words);
        if (!unexpected.matches()) {
            var value = NO_VALUE.matcher(words);
            return new ConfigFault(
                    element,
                    value.matches()
                            ? name + " is " + value.group(1) + "; allowed: "
                                    + ALLOWED.getOrDefault(value.group(2), value.group(2))
                            : name + ": " + words);
        }
        var allowed = unexpected.group(1) == null
                ? "nothing"
                : names(element, unexpected.group(1).replace("\"" + CORE + "\":", ""));
        return new ConfigFault(element, name + " is not allowed here; allowed: " + allowed);
    }

    /**
     * Lists the allowed element names. If there are too many, lists only those that share the longest prefix with the
     * invalid name.
     */
    private static String names(Element element, String all) {
        var names = Arrays.asList(all.split(", ", -1));
        if (names.size() <= NAMES_MAX) {
            return String.join(", ", names);
        }
        var longest = names.stream()
                .mapToInt(name -> commonPrefixLength(name, element.getTagName()))
                .max()
                .orElse(0);
        return longest < ALIKE_MIN
                ? "the elements that Artemis documents for <"
                        + element.getParentNode().getNodeName() + ">, each at most once"
                : names.stream()
                        .filter(name -> commonPrefixLength(name, element.getTagName()) == longest)
                        .collect(Collectors.joining(", "));
    }

    /** Returns the length of the common prefix of two names. */
    private static int commonPrefixLength(String one, String other) {
        var same = 0;
        while (same < Math.min(one.length(), other.length()) && one.charAt(same) == other.charAt(same)) {
            same++;
        }
        return same;
    }
}
