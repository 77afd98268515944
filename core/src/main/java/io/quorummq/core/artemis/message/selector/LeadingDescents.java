/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * The steps {@code //a//b} at the start of a path such as {@code //a//b//c}. The JDK repeats the rest of the path for each
 * way to reach each {@code b}. Starting only from the outermost ones has the same result, and visits each node once.
 *
 * @param rest the remaining expression, which begins with {@code //} unless there are no names
 */
record LeadingDescents(List<String> names, String rest) {
    private static final Pattern STEPS = Pattern.compile("(?://[A-Za-z_][\\w.-]*+){1,6}(?=//)");

    /** The JDK limits the number of operators, which the rewriting of a long expression could exceed. */
    private static final int CHARACTERS_MAX = 150;

    static LeadingDescents of(String expression) {
        var steps = STEPS.matcher(expression);
        return expression.length() <= CHARACTERS_MAX && steps.lookingAt()
                ? new LeadingDescents(
                        List.of(steps.group().substring(2).split("//", -1)), expression.substring(steps.end()))
                : new LeadingDescents(List.of(), expression);
    }

    /** Returns an equivalent expression in which these steps do not multiply the work of the rest. */
    String rewritten() {
        if (names.isEmpty()) {
            return rest;
        }
        // If any ancestor of a name is reached by the earlier steps, the nearest one is too.
        var ancestors = new StringJoiner("/", "[", "]").setEmptyValue("");
        for (var i = names.size() - 2; i >= 0; i--) {
            ancestors.add("ancestor::" + names.get(i) + "[1]");
        }
        var last = names.getLast();
        return "/descendant::" + last + ancestors + "[not(ancestor::" + last + "[1]" + ancestors + ")]" + rest;
    }
}
