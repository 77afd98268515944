/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import io.quorummq.core.artemis.extension.ArtemisFields;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.activemq.artemis.selector.filter.BinaryExpression;
import org.apache.activemq.artemis.selector.filter.BooleanExpression;
import org.apache.activemq.artemis.selector.filter.ConstantExpression;
import org.apache.activemq.artemis.selector.filter.Expression;
import org.apache.activemq.artemis.selector.filter.LogicExpression;
import org.apache.activemq.artemis.selector.filter.PropertyExpression;

/**
 * Makes a no-local subscription match the messages that have no connection id, such as those that were published over
 * HTTP. Artemis implements no-local as {@code __AMQ_CID <> 'id'}, which is unknown for a missing id.
 */
final class NoLocalComparison {
    private static final Pattern APPENDED =
            Pattern.compile(" AND " + MessageUtil.CONNECTION_ID_PROPERTY_NAME_STRING + "<>'[^']*+'\\z");

    private NoLocalComparison() {}

    /** Artemis appends the comparison to a selector without parentheses, so it would restrict only {@code b} in {@code a OR b}. */
    static void applyToEachAlternative(String filter, Expression root) {
        if (!(root instanceof LogicExpression or)
                || !or.getExpressionSymbol().equals("OR")
                || !APPENDED.matcher(filter).find()) {
            return;
        }
        var alternatives = termsOf(or);
        if (last(alternatives) instanceof LogicExpression restricted) {
            var comparison = last(termsOf(restricted));
            alternatives.replaceAll(
                    term -> endsWith(term, comparison) ? term : LogicExpression.createAND(term, comparison));
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean endsWith(BooleanExpression term, BooleanExpression comparison) {
        return term instanceof LogicExpression and
                && and.getExpressionSymbol().equals("AND")
                && last(termsOf(and)) == comparison;
    }

    @SuppressWarnings("unchecked") // The cast matches the field's declaration in Artemis.
    private static List<BooleanExpression> termsOf(LogicExpression logic) {
        return (List<BooleanExpression>) ArtemisFields.LOGIC_TERMS.get(logic);
    }

    private static BooleanExpression last(List<BooleanExpression> terms) {
        return terms.getLast();
    }

    /** Does nothing for another comparison, or if this one is already corrected. */
    static void correct(BinaryExpression comparison) {
        // The parser turns "not equal" into the negation of "equal".
        if (comparison.getLeft() instanceof PropertyExpression property
                && MessageUtil.CONNECTION_ID_PROPERTY_NAME_STRING.equals(property.getName())
                && comparison.getExpressionSymbol().equals("=")
                && comparison.getRight() instanceof ConstantExpression constant
                && constant.getValue() instanceof String) {
            comparison.setLeft(message -> Objects.requireNonNullElse(property.evaluate(message), ""));
        }
    }
}
