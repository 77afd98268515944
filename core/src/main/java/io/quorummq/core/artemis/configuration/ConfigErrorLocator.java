/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Element;
import org.w3c.dom.Node;

/**
 * Locates the XML element that causes a configuration error, regardless of which component reports it. This is the
 * smallest element whose removal makes the error disappear. Artemis does not report the line or location of an invalid
 * value.
 */
public final class ConfigErrorLocator {
    private final Supplier<Optional<String>> refusal;
    private final String heard;

    /**
     * Creates a locator for one error.
     *
     * @param refusal parses the elements in their current state and returns the error, if any
     * @param heard the error that was reported with all elements present
     */
    public ConfigErrorLocator(Supplier<Optional<String>> refusal, String heard) {
        this.refusal = refusal;
        this.heard = heard;
    }

    /** Returns the descendant that causes the error, or the given element if no descendant does. */
    public Element locateIn(Element whole) {
        var children = children(whole);
        if (children.isEmpty() || occursWithout(children)) {
            return whole;
        }
        // Bisect for the shortest prefix of children whose removal makes the error disappear.
        var few = 0;
        var enough = children.size();
        while (enough - few > 1) {
            var middle = (few + enough) / 2;
            if (occursWithout(children.subList(0, middle))) {
                few = middle;
            } else {
                enough = middle;
            }
        }
        return locateIn(children.get(enough - 1));
    }

    private boolean occursWithout(List<Element> some) {
        var left = new ArrayList<RemovedElement>();
        some.forEach(element -> left.add(new RemovedElement(element, element.getNextSibling())));
        some.forEach(element -> element.getParentNode().removeChild(element));
        try {
            return refusal.get().filter(heard::equals).isPresent();
        } finally {
            for (var i = left.size() - 1; i >= 0; i--) {
                left.get(i).restore();
            }
        }
    }

    static List<Element> children(Element parent) {
        var children = new ArrayList<Element>();
        for (var child = parent.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child instanceof Element element) {
                children.add(element);
            }
        }
        return children;
    }

    /** A temporarily removed element and its original position. */
    private record RemovedElement(Element element, @Nullable Node next, Node parent) {
        RemovedElement(Element element, @Nullable Node next) {
            this(element, next, element.getParentNode());
        }

        void restore() {
            parent.insertBefore(element, next);
        }
    }
}
