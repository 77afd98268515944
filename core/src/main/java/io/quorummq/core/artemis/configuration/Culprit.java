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
 * Finds which element a refusal is about, whoever refuses: the smallest without which it is not heard. Artemis names neither line nor
 * place of a value that it does not like.
 */
public final class Culprit {
    private final Supplier<Optional<String>> refusal;
    private final String heard;

    /**
     * @param refusal reads the elements as they are at that moment, and says what it refuses, if anything
     * @param heard what it said of all of them
     */
    public Culprit(Supplier<Optional<String>> refusal, String heard) {
        this.refusal = refusal;
        this.heard = heard;
    }

    /** The element itself where none below it is to blame. */
    public Element in(Element whole) {
        var children = children(whole);
        if (children.isEmpty() || isHeardWithout(children)) {
            return whole;
        }
        // the fewest of the first ones that have to go
        var few = 0;
        var enough = children.size();
        while (enough - few > 1) {
            var middle = (few + enough) / 2;
            if (isHeardWithout(children.subList(0, middle))) {
                few = middle;
            } else {
                enough = middle;
            }
        }
        return in(children.get(enough - 1));
    }

    private boolean isHeardWithout(List<Element> some) {
        var left = new ArrayList<Left>();
        some.forEach(element -> left.add(new Left(element, element.getNextSibling())));
        some.forEach(element -> element.getParentNode().removeChild(element));
        try {
            return refusal.get().filter(heard::equals).isPresent();
        } finally {
            for (var i = left.size() - 1; i >= 0; i--) {
                left.get(i).comeBack();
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

    /** An element that was taken out, and what came after it. */
    private record Left(Element element, @Nullable Node next, Node parent) {
        Left(Element element, @Nullable Node next) {
            this(element, next, element.getParentNode());
        }

        void comeBack() {
            parent.insertBefore(element, next);
        }
    }
}
