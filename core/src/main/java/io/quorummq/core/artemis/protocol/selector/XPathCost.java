/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.selector;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * Rates the {@code XPATH} expressions of a selector by how often their steps multiply the work. An evaluation cannot be
 * interrupted, and abandoning one would silently skip a message, so an expensive selector is rejected in advance.
 */
public final class XPathCost {
    /** Multiplies the work by up to the depth of the document. */
    private static final int DESCENT = 1;

    /** Multiplies the work by up to the size of the document. */
    private static final int SEARCH = 2;

    /** Comparing two literals takes the product of their lengths, for each node. */
    private static final int CHARACTERS_PER_POINT = 500;

    private static final Pattern KEYWORD = Pattern.compile("xpath", Pattern.CASE_INSENSITIVE);
    private static final Pattern TOKEN = Pattern.compile(
            "'[^']*+'|\"[^\"]*+\"|//|\\.\\.|[0-9.]++|(?<name>[[^\\s\\p{Punct}]_][[^\\s\\p{Punct}]_.-]*+)(?<axis>\\s*+::)?|\\S");
    private static final Set<String> LOCAL_AXES = Set.of("child", "attribute", "self", "namespace");
    private static final String BEFORE_OPERAND = "//@([,|+-=!<>$:";

    private int predicates;
    private boolean isAfterOperand;
    private int ofPath;
    private int highest;

    private XPathCost() {}

    /** Returns the cost of the most expensive expression, or 0 if there is none. The selector may be invalid. */
    public static int of(CharSequence selector) {
        var highest = 0;
        if (KEYWORD.matcher(selector).find()) {
            var isExpected = false;
            for (var tokens = SelectorDepthLimit.TOKEN.matcher(selector); tokens.find(); ) {
                var token = tokens.group();
                if (isExpected && token.length() > 1 && token.startsWith("'")) {
                    var expression = token.substring(1, token.length() - 1).replace("''", "'");
                    highest = Math.max(highest, new XPathCost().rate(expression));
                }
                var isComment = token.startsWith("/*") || token.startsWith("--");
                isExpected = isComment ? isExpected : KEYWORD.matcher(token).matches();
            }
        }
        return highest;
    }

    private int rate(String expression) {
        for (var tokens = TOKEN.matcher(expression); tokens.find(); ) {
            var token = tokens.group();
            if (tokens.group("axis") != null) {
                var axis = tokens.group("name");
                ofPath += LOCAL_AXES.contains(axis) ? 0 : axis.startsWith("descendant") ? DESCENT : SEARCH;
                isAfterOperand = false;
            } else {
                rateToken(token);
                // After an operand, a name or an asterisk is an operator (XPath 1.0, section 3.7).
                var isAmbiguous = tokens.group("name") != null || token.equals("*");
                isAfterOperand = isAmbiguous ? !isAfterOperand : !BEFORE_OPERAND.contains(token);
            }
            highest = Math.max(highest, ofPath);
        }
        return highest + expression.length() / CHARACTERS_PER_POINT;
    }

    private void rateToken(String token) {
        var isAbsolute = token.startsWith("/") && !isAfterOperand;
        if ((isAbsolute && predicates > 0) || token.equals("..")) {
            ofPath += SEARCH;
        } else if (token.equals("[") || token.equals("]")) {
            predicates += token.equals("[") ? 1 : -1;
        } else {
            ofPath = (isAbsolute ? 0 : ofPath) + (token.equals("//") ? DESCENT : 0);
        }
    }
}
