/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import java.util.ArrayList;
import java.util.List;
import org.w3c.dom.Element;

/**
 * Finds the elements of a {@code broker.xml} that QuorumMQ does not support (see {@link UnsupportedSetting}), so that
 * they can be rejected, or removed with a warning. Elements whose value agrees with QuorumMQ's behavior are not
 * reported.
 */
final class UnsupportedElements {
    private UnsupportedElements() {}

    static List<ConfigFault> rejected(Element core) {
        return find(core, true);
    }

    /**
     * Removes all ignored elements, including those with harmless values, so that Artemis uses QuorumMQ's settings.
     * Returns the ones that must be reported.
     */
    static List<ConfigFault> removeIgnored(Element core) {
        var found = find(core, false);
        for (var unsupported : UnsupportedSetting.ALL) {
            if (!unsupported.isRefused()) {
                unsupported.elements().forEach(name -> all(core, name).forEach(core::removeChild));
            }
        }
        return found;
    }

    private static List<ConfigFault> find(Element core, boolean isRefused) {
        var found = new ArrayList<ConfigFault>();
        for (var unsupported : UnsupportedSetting.ALL) {
            if (unsupported.isRefused() == isRefused) {
                for (var name : unsupported.elements()) {
                    all(core, name).stream()
                            .filter(element -> !unsupported
                                    .harmless()
                                    .matcher(element.getTextContent().strip())
                                    .matches())
                            .map(element -> new ConfigFault(
                                    element, "<" + element.getTagName() + ">: " + unsupported.adviceForXml()))
                            .forEach(found::add);
                }
            }
        }
        return found;
    }

    private static List<Element> all(Element parent, String path) {
        var slash = path.indexOf('/');
        var name = slash < 0 ? path : path.substring(0, slash);
        var found = new ArrayList<Element>();
        for (var child = parent.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child instanceof Element element && element.getTagName().equals(name)) {
                if (slash < 0) {
                    found.add(element);
                } else {
                    found.addAll(all(element, path.substring(slash + 1)));
                }
            }
        }
        return found;
    }
}
