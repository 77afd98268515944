/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import io.quorummq.core.artemis.extension.ArtemisFields;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.selector.filter.Expression;
import org.apache.activemq.artemis.selector.filter.FilterException;
import org.apache.activemq.artemis.selector.filter.Filterable;
import org.apache.activemq.artemis.selector.filter.UnaryExpression;
import org.jspecify.annotations.Nullable;

/**
 * Makes a {@code LIKE} comparison run in linear time. Artemis matches it with a backtracking regular
 * expression, whose cost is the length of the value raised to the number of wildcards.
 */
final class LinearLike {
    private static final String MATCH = "match";
    private static final Pattern ONLY_MATCH = Pattern.compile(MATCH);

    private LinearLike() {}

    /** Does nothing for another operator, or if the comparison is already corrected. */
    static void correct(UnaryExpression unary) {
        if (ArtemisFields.LIKE_REGEX.existsIn(unary) && !(unary.getRight() instanceof Verdict)) {
            var pattern = LikePattern.ofRegex(((Pattern) ArtemisFields.LIKE_REGEX.get(unary)).pattern());
            unary.setRight(new Verdict(unary.getRight(), pattern));
            ArtemisFields.LIKE_REGEX.set(unary, ONLY_MATCH);
        }
    }

    /** Replaces a string operand with the result of the comparison. Artemis still handles nulls and other types. */
    private record Verdict(Expression operand, LikePattern pattern) implements Expression {
        @Override
        public @Nullable Object evaluate(Filterable message) throws FilterException {
            var value = operand.evaluate(message);
            if (value instanceof String text) {
                return pattern.matches(text) ? MATCH : "";
            }
            return value;
        }
    }
}
