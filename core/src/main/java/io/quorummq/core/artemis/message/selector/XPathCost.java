/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Rates the {@code XPATH} expressions of a selector by how often their steps multiply the work. An evaluation cannot be
 * interrupted, and abandoning one would silently skip a message, so an expensive selector is rejected in advance.
 */
public final class XPathCost {
    /** Parsing the body. A limit below this forbids the extension. */
    private static final int PARSE = 2;

    /** Multiplies the work by up to the depth of the document. */
    private static final int DESCENT = 1;

    /** Multiplies the work by up to the size of the document. */
    private static final int SEARCH = 2;

    /** The JDK also has functions of XSLT, one of which reads system properties. */
    private static final int EXTENSION = 100;

    /** Comparing two literals takes the product of their lengths, for each node. */
    private static final int CHARACTERS_PER_POINT = 500;

    private static final Pattern KEYWORD = Pattern.compile("xpath", Pattern.CASE_INSENSITIVE);
    private static final Pattern TOKEN = Pattern.compile("'[^']*+'|\"[^\"]*+\"|//|\\.\\.|[0-9.]++"
            + "|(?<name>[[^\\s\\p{Punct}]_][[^\\s\\p{Punct}]_.-]*+)(?<axis>\\s*+::)?(?<call>(?=\\s*+\\())?|\\S");
    private static final Set<String> LOCAL_AXES = Set.of("child", "attribute", "self", "namespace");

    /** The node tests and the functions of XPath 1.0 that read only their arguments. */
    private static final Set<String> LOCAL_CALLS = Set.of(("node text comment processing-instruction position count"
                    + " local-name namespace-uri name string concat starts-with contains substring-before"
                    + " substring-after substring string-length normalize-space translate boolean not true false lang"
                    + " number sum floor ceiling round")
            .split(" "));

    private static final String OPERATORS = ",|+-=!<>";
    private static final String BEFORE_OPERAND = "//@([$:" + OPERATORS;

    /** The open brackets and parentheses, innermost first, and last the whole expression. */
    private final ArrayDeque<Scope> scopes = new ArrayDeque<>(List.of(new Scope(0)));

    private int predicates;
    private boolean isAfterOperand;
    private boolean isAscending;
    private int ofPath;
    private int highest;

    private static final class Scope {
        /** The cost of the path up to the bracket or parenthesis, at which each path inside begins. */
        private final int base;

        private int highest;

        /** What the scope adds to the rest of the enclosing path. */
        private int lasting;

        Scope(int base) {
            this.base = base;
            this.highest = base;
        }
    }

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
                    highest = Math.max(
                            highest,
                            new XPathCost().rate(LeadingDescents.of(expression).rest()));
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
            var name = tokens.group("name");
            // After an operand, a name or an asterisk is an operator (XPath 1.0, section 3.7).
            var isAmbiguous = name != null || token.equals("*");
            if ((isAmbiguous && isAfterOperand) || OPERATORS.contains(token)) {
                ofPath = scopes.element().base;
            } else if (tokens.group("axis") != null) {
                ofPath += LOCAL_AXES.contains(name) ? 0 : name.startsWith("descendant") ? DESCENT : SEARCH;
            } else if (tokens.group("call") != null) {
                rateCall(name);
            } else {
                ratePunctuation(token);
            }
            isAscending = token.equals("..") || (isAscending && token.equals("/"));
            isAfterOperand =
                    isAmbiguous ? !isAfterOperand && tokens.group("axis") == null : !BEFORE_OPERAND.contains(token);
            scopes.element().highest = Math.max(scopes.element().highest, ofPath);
            highest = Math.max(highest, ofPath);
        }
        return PARSE + highest + expression.length() / CHARACTERS_PER_POINT;
    }

    private void rateCall(String name) {
        if (name.equals("last")) {
            // The JDK finds the last position by repeating the step with all its earlier predicates.
            scopes.element().lasting = SEARCH;
            ofPath += SEARCH;
        } else if (!LOCAL_CALLS.contains(name)) {
            ofPath += name.equals("id") ? SEARCH : EXTENSION;
        }
    }

    private void ratePunctuation(String token) {
        switch (token) {
            case "[", "(" -> {
                predicates += token.equals("[") ? 1 : 0;
                scopes.push(new Scope(ofPath));
            }
            case "]", ")" -> close(token.equals("]"));
            case ".." -> ofPath += isAscending ? 0 : SEARCH;
            case "/", "//" -> ofPath += !isAfterOperand && predicates > 0 ? SEARCH : token.equals("//") ? DESCENT : 0;
            default -> {}
        }
    }

    private void close(boolean isPredicate) {
        if (scopes.size() > 1) {
            var closed = scopes.pop();
            if (isPredicate) {
                predicates--;
                ofPath = closed.base + closed.lasting;
            } else {
                ofPath = closed.highest;
                scopes.element().lasting = Math.max(scopes.element().lasting, closed.lasting);
            }
        }
    }
}
