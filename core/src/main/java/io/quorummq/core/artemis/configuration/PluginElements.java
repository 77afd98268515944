/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.plugin.PluginDeclaration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.w3c.dom.Element;

/** Reads the {@code <broker-plugin>} elements, and hides them from Artemis, which would look for their classes only on the class path. */
final class PluginElements {
    private static final String ELEMENT = "broker-plugin";
    private static final String CLASS = "class-name";

    private PluginElements() {}

    /** Returns the elements in their order, including those that only carry QuorumMQ's settings. */
    static List<PluginDeclaration> read(BrokerXml xml, Predicate<String> isOwn) {
        return xml.elements(ELEMENT).stream()
                .map(element -> {
                    var settings = new LinkedHashMap<String, String>();
                    var repeated = new ArrayList<String>();
                    for (var property : named(element, "property")) {
                        var key = property.getAttribute("key");
                        if (settings.put(key, property.getAttribute("value")) != null) {
                            repeated.add(key);
                        }
                    }
                    return new PluginDeclaration(
                            element.getAttribute(CLASS), settings, repeated, !isOwn.test(element.getAttribute(CLASS)));
                })
                .toList();
    }

    /** Returns a copy of the {@code <core>} element without the plugins. */
    static Element forArtemis(BrokerXml xml) {
        var core = (Element) xml.core().cloneNode(true);
        named(core, ELEMENT).forEach(element -> element.getParentNode().removeChild(element));
        return core;
    }

    private static List<Element> named(Element parent, String name) {
        var elements = parent.getElementsByTagName(name);
        return IntStream.range(0, elements.getLength())
                .mapToObj(i -> (Element) elements.item(i))
                .toList();
    }
}
