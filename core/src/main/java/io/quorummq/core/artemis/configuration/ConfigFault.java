/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import java.util.Comparator;
import org.w3c.dom.Element;

/**
 * An error or note about a configuration element. Its string form is a single line that starts with the element's
 * location.
 */
public record ConfigFault(Element element, String words) {
    /** Orders by file and line number. */
    public static final Comparator<ConfigFault> IN_ORDER =
            Comparator.comparing(fault -> SourceLocation.of(fault.element));

    @Override
    public String toString() {
        return SourceLocation.of(element) + ": " + words;
    }
}
