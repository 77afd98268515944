/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.message.OpenWire;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.FilterConstants;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.activemq.artemis.selector.filter.BinaryExpression;
import org.apache.activemq.artemis.selector.filter.Expression;
import org.apache.activemq.artemis.selector.filter.FilterException;
import org.apache.activemq.artemis.selector.filter.LogicExpression;
import org.apache.activemq.artemis.selector.filter.PropertyExpression;
import org.apache.activemq.artemis.selector.filter.UnaryExpression;
import org.apache.activemq.artemis.selector.impl.SelectorParser;
import org.apache.activemq.artemis.utils.SelectorTranslator;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether two filters of a subscription are spellings of one selector. They are if they parse to the same expression
 * after the JMS names have been translated, and have the same no-local clause.
 */
public final class SelectorEquivalence {
    /** The clause that libraries append. That of STOMP has no client ID, because it names a connection. */
    private static final Pattern NO_LOCAL =
            Pattern.compile("(?:\\A| AND )(?:%1$s<>'(.*)'|\\(%1$s IS NULL OR %1$s <> '[^']*+'\\))\\z"
                    .formatted(MessageUtil.CONNECTION_ID_PROPERTY_NAME_STRING));

    private static final Pattern CONVERTS_STRINGS = Pattern.compile("\\A(?:\\w++:)*?convert_string_expressions:");

    /** Matches a test of the delivery mode and other literals to skip them, or the name of a mode as an ordinary value. */
    private static final Pattern MODE_AS_VALUE = Pattern.compile(
            "\\b(?:JMSDeliveryMode|AMQDurable)[\"\\s)]*+(?i:=|<>|(?:NOT\\s++)?(?:IN|LIKE))[\\s(]*+(?:'[^']*+'[\\s,]*+)++"
                    + "|'[^']*+'[\\s)]*+(?:=|<>)[\\s(\"]*+(?:JMSDeliveryMode|AMQDurable)\\b"
                    + "|('(?:NON_)?PERSISTENT)'|'[^']*+'");

    private SelectorEquivalence() {}

    /**
     * Works like {@link #areSame} for a request of the Artemis JMS client or over OpenWire, in which every
     * {@code 'PERSISTENT'} has already become {@code 'DURABLE'}.
     */
    public static boolean matchesTranslated(@Nullable SimpleString stored, @Nullable SimpleString requested) {
        return areSame(stored, requested)
                || (stored != null
                        && areSame(
                                SimpleString.of(SelectorTranslator.convertToActiveMQFilterString(stored.toString())),
                                requested));
    }

    /** Returns whether the filters are the same. One that cannot be parsed equals only its own text. */
    public static boolean areSame(@Nullable SimpleString one, @Nullable SimpleString other) {
        if (one == null || other == null || one.equals(other)) {
            return Objects.equals(one, other);
        }
        try {
            return Parsed.of(one).isSameAs(Parsed.of(other));
        } catch (FilterException invalid) {
            return false;
        }
    }

    /** Works like {@link #areSame}, but ignores the no-local clause of the filter. */
    public static boolean hasSelector(@Nullable SimpleString filter, SimpleString selector) {
        try {
            return filter != null
                    && (filter.equals(selector) || Parsed.of(filter).selector.equals(Parsed.of(selector).selector));
        } catch (FilterException invalid) {
            return false;
        }
    }

    private record Parsed(
            List<Object> selector,
            boolean isNoLocal,
            @Nullable String clientId) {
        static Parsed of(SimpleString filter) throws FilterException {
            var text = String.valueOf(SelectorRewriter.asSent(filter));
            if (SelectorDepthLimit.isTooDeep(text)) {
                throw new FilterException("the selector is nested too deeply");
            }
            var clause = NO_LOCAL.matcher(text);
            return clause.find()
                    ? new Parsed(normalForm(text.substring(0, clause.start())), true, clause.group(1))
                    : new Parsed(normalForm(text), false, null);
        }

        boolean isSameAs(Parsed other) {
            return selector.equals(other.selector)
                    && isNoLocal == other.isNoLocal
                    && (clientId == null || other.clientId == null || clientId.equals(other.clientId));
        }
    }

    private static List<Object> normalForm(String selector) throws FilterException {
        if (selector.isBlank()) {
            return List.of();
        }
        var withValuesKept = MODE_AS_VALUE
                .matcher(SelectorRewriter.quoted(selector))
                .replaceAll(token -> token.group(1) == null ? "$0" : "$1 (untranslated)'");
        var translated = SelectorTranslator.parse(
                SelectorTranslator.convertToActiveMQFilterString(withValuesKept),
                OpenWire.MESSAGE_ID,
                FilterConstants.ACTIVEMQ_USERID.toString());
        // The parsed expression does not reveal the pattern of a LIKE, or where the elements of an IN list end.
        var literals = SelectorDepthLimit.TOKEN
                .matcher(translated)
                .results()
                .map(MatchResult::group)
                .filter(token -> token.startsWith("'") || token.equalsIgnoreCase("ESCAPE"))
                .map(token -> token.startsWith("'") ? token : "ESCAPE")
                .toList();
        return List.of(
                tree(SelectorParser.parse(translated)),
                literals,
                CONVERTS_STRINGS.matcher(translated).find());
    }

    private static Object tree(Expression expression) {
        if (expression instanceof LogicExpression logic) {
            var terms = new ArrayList<Object>(List.of(logic.getExpressionSymbol()));
            addTerms(logic, terms);
            return terms;
        }
        if (expression instanceof BinaryExpression binary) {
            return List.of(binary.getExpressionSymbol(), tree(binary.getLeft()), tree(binary.getRight()));
        }
        if (expression instanceof UnaryExpression unary) {
            var symbol = unary.getExpressionSymbol();
            if (symbol.isEmpty()) { // A cast to boolean, which the parser adds.
                return tree(unary.getRight());
            }
            return symbol.endsWith("IN") ? unary.toString() : List.of(symbol, tree(unary.getRight()));
        }
        return expression instanceof PropertyExpression property ? List.of(property.getName()) : expression.toString();
    }

    /** Ignores the parentheses within a series of one operator. */
    private static void addTerms(LogicExpression logic, List<Object> terms) {
        for (var term : (List<?>) ArtemisFields.LOGIC_TERMS.get(logic)) {
            if (term instanceof LogicExpression inner
                    && inner.getExpressionSymbol().equals(logic.getExpressionSymbol())) {
                addTerms(inner, terms);
            } else {
                terms.add(tree((Expression) term));
            }
        }
    }
}
