/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import java.util.ArrayDeque;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.QueueBinding;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.jspecify.annotations.Nullable;

/**
 * Rejects selectors that are nested too deeply. Artemis parses and evaluates them recursively, so the filter of one subscription
 * could otherwise fail every send to its topic, or fail to load on the next leader.
 */
public final class SelectorDepthLimit implements ActiveMQServerConsumerPlugin, ActiveMQServerQueuePlugin {
    /**
     * The maximum number of parentheses and operators that may apply to one operand. A chain of AND or OR operators
     * counts as one level.
     */
    public static final int LEVELS_MAX = 200;

    /** Artemis evaluates the operand of BETWEEN twice, so each nested one doubles the cost. */
    private static final int BETWEEN_LEVELS = 32;

    /** Comments are tokens too, so that a quotation mark or a parenthesis in one hides nothing. */
    static final Pattern TOKEN = Pattern.compile("(?s)/\\*.*?(?:\\*/|\\z)|--(?:[^\\r\\n]*+[\\r\\n])?"
            + "|'(?:[^']++|'')*+'|\"[^\"]*+\"|\\p{javaJavaIdentifierPart}++|<>|[<>]=|\\S");

    /** Tracks the depth within an open parenthesis or within the selector as a whole. */
    private static final class Group {
        private int operators;
        private int deepestOperand;
        private int deepestTerm;

        int endTerm() {
            deepestTerm = Math.max(deepestTerm, operators + deepestOperand);
            operators = 0;
            deepestOperand = 0;
            return deepestTerm;
        }
    }

    @Override
    public void beforeCreateConsumer(
            long consumerId,
            QueueBinding binding,
            @Nullable SimpleString selector,
            boolean browseOnly,
            boolean supportLargeMessage)
            throws ActiveMQException {
        check(selector);
    }

    @Override
    public void beforeCreateQueue(QueueConfiguration queue) throws ActiveMQException {
        check(queue.getFilterString());
    }

    /** Throws if the selector is nested too deeply. */
    public static void check(@Nullable SimpleString selector) throws ActiveMQException {
        if (selector != null && isTooDeep(selector.toString())) {
            throw new ActiveMQException(
                    "The selector is nested too deeply; allowed: up to " + LEVELS_MAX
                            + " levels of parentheses and operators",
                    ActiveMQExceptionType.INVALID_FILTER_EXPRESSION);
        }
    }

    /**
     * Returns whether the selector has more than {@link #LEVELS_MAX} levels. The selector does not have to be valid.
     */
    public static boolean isTooDeep(String selector) {
        var enclosing = new ArrayDeque<Group>();
        var group = new Group();
        // At each of these, Artemis' parser and the pattern look for the end of a comment up to the end of the
        // selector.
        var doubleMinuses = 0;
        for (var tokens = TOKEN.matcher(selector); tokens.find() && enclosing.size() + doubleMinuses <= LEVELS_MAX; ) {
            switch (tokens.group().toUpperCase(Locale.ROOT)) {
                case "(" -> {
                    enclosing.push(group);
                    group = new Group();
                }
                case ")" -> {
                    var depth = group.endTerm() + 1;
                    group = enclosing.isEmpty() ? group : enclosing.pop();
                    group.deepestOperand = Math.max(group.deepestOperand, depth);
                }
                case "AND", "OR", "," -> group.endTerm();
                case "+", "-", "*", "/", "%", "=", "<>", "<", ">", "<=", ">=", "NOT", "IS", "IN", "LIKE" ->
                    group.operators++;
                case "--" -> doubleMinuses++;
                case "BETWEEN" -> group.operators += BETWEEN_LEVELS;
                default -> {}
            }
        }
        return enclosing.size() + group.endTerm() + 2 * doubleMinuses > LEVELS_MAX;
    }
}
