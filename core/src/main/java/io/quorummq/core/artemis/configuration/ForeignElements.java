/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import java.util.ArrayList;
import java.util.List;
import org.w3c.dom.Element;

/** Finds the elements of a configuration file that match an {@link Answer} and have a value that must be reported. */
final class ForeignElements {
    private ForeignElements() {}

    static List<Fault> refused(Element core) {
        return found(core, true);
    }

    /**
     * Removes all ignored elements, including those with harmless values, so that Artemis uses QuorumMQ's settings.
     * Returns the ones that must be reported.
     */
    static List<Fault> passOver(Element core) {
        var found = found(core, false);
        for (var answer : Answer.ALL) {
            if (!answer.isRefused()) {
                answer.elements().forEach(name -> all(core, name).forEach(core::removeChild));
            }
        }
        return found;
    }

    private static List<Fault> found(Element core, boolean isRefused) {
        var found = new ArrayList<Fault>();
        for (var answer : Answer.ALL) {
            if (answer.isRefused() == isRefused) {
                for (var name : answer.elements()) {
                    all(core, name).stream()
                            .filter(element -> !answer.harmless()
                                    .matcher(element.getTextContent().strip())
                                    .matches())
                            .map(element -> new Fault(element, "<" + element.getTagName() + ">: " + answer.way()))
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
