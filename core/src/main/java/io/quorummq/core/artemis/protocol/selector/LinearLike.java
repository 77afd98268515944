/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.selector;

import io.quorummq.core.artemis.extension.PrivateField;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;
import org.apache.activemq.artemis.selector.filter.BinaryExpression;
import org.apache.activemq.artemis.selector.filter.BooleanExpression;
import org.apache.activemq.artemis.selector.filter.ComparisonExpression;
import org.apache.activemq.artemis.selector.filter.ConstantExpression;
import org.apache.activemq.artemis.selector.filter.Expression;
import org.apache.activemq.artemis.selector.filter.FilterException;
import org.apache.activemq.artemis.selector.filter.Filterable;
import org.apache.activemq.artemis.selector.filter.LogicExpression;
import org.apache.activemq.artemis.selector.filter.UnaryExpression;
import org.jspecify.annotations.Nullable;

/**
 * Makes the {@code LIKE} comparisons of a filter run in linear time. Artemis matches them with a backtracking regular
 * expression, whose cost is the length of the value raised to the number of wildcards.
 */
public final class LinearLike implements ActiveMQServerConsumerPlugin {
    private static final String MATCH = "match";
    private static final Pattern ONLY_MATCH = Pattern.compile(MATCH);
    private static final VarHandle ROOT =
            PrivateField.of(FilterImpl.class, "booleanExpression", BooleanExpression.class);
    private static final VarHandle TERMS = PrivateField.of(LogicExpression.class, "expressions", List.class);
    private static final Class<?> LIKE =
            ComparisonExpression.createLike(ConstantExpression.NULL, "", null).getClass();
    private static final Field REGEX = PrivateField.writable(LIKE, "likePattern");

    /** Covers browsers, which are not added to their queue. They read nothing before this call. */
    @Override
    public void afterCreateConsumer(ServerConsumer consumer) {
        applyTo(consumer.getFilter());
    }

    /** Changes the filter in place. Does nothing if that has been done already. */
    public static void applyTo(@Nullable Filter filter) {
        if (filter instanceof FilterImpl parsed) {
            // The filter holds its monitor while it matches.
            synchronized (parsed) {
                visit((Expression) ROOT.get(parsed));
            }
        }
    }

    private static void visit(Expression root) {
        var pending = new ArrayDeque<>(List.of(root));
        // BETWEEN refers to its operand twice.
        var seen = Collections.newSetFromMap(new IdentityHashMap<Expression, Boolean>());
        while (!pending.isEmpty()) {
            var next = pending.pop();
            if (!seen.add(next)) {
                continue;
            }
            if (next instanceof LogicExpression logic) {
                ((List<?>) TERMS.get(logic)).forEach(term -> pending.push((Expression) term));
            } else if (next instanceof BinaryExpression binary) {
                pending.push(binary.getLeft());
                pending.push(binary.getRight());
            } else if (next instanceof UnaryExpression unary && !(unary.getRight() instanceof Verdict)) {
                pending.push(unary.getRight());
                if (LIKE.isInstance(unary)) {
                    var pattern = LikePattern.ofRegex(((Pattern) PrivateField.get(REGEX, unary)).pattern());
                    unary.setRight(new Verdict(unary.getRight(), pattern));
                    PrivateField.set(REGEX, unary, ONLY_MATCH);
                }
            }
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
