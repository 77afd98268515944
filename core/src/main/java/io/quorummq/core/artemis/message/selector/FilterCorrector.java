/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import io.quorummq.core.artemis.extension.ArtemisFields;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.core.server.Consumer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;
import org.apache.activemq.artemis.selector.filter.BinaryExpression;
import org.apache.activemq.artemis.selector.filter.ConstantExpression;
import org.apache.activemq.artemis.selector.filter.Expression;
import org.apache.activemq.artemis.selector.filter.LogicExpression;
import org.apache.activemq.artemis.selector.filter.UnaryExpression;
import org.apache.activemq.artemis.selector.filter.XPathExpression;
import org.jspecify.annotations.Nullable;

/** Corrects the comparisons of a filter after Artemis has parsed it. The filter's text stays as the client sent it. */
public final class FilterCorrector implements ActiveMQServerConsumerPlugin {
    private static final Expression FALSE = ConstantExpression.FALSE;

    /** Covers browsers, which are not added to their queue. They read nothing before this call. */
    @Override
    public void afterCreateConsumer(ServerConsumer consumer) {
        applyToConsumer(consumer, consumer.getQueue());
    }

    /** Artemis' JMS client repeats the filter of a subscription in its consumer, which must accept the same messages. */
    public static void applyToConsumer(Consumer consumer, Queue queue) {
        correct(consumer.getFilter(), queue.getRoutingType() == RoutingType.MULTICAST);
    }

    /** Changes a filter that selects from a queue in place. A message on which it cannot be evaluated stays in the queue. */
    public static void applyTo(@Nullable Filter filter) {
        correct(filter, false);
    }

    /** Changes the filter of a queue or divert in place. It accepts a message on which it cannot be evaluated, which could otherwise be lost. */
    public static void applyToRoute(@Nullable Filter filter) {
        correct(filter, true);
    }

    private static void correct(@Nullable Filter filter, boolean fallback) {
        if (filter instanceof FilterImpl parsed) {
            // The filter holds its monitor while it matches.
            synchronized (parsed) {
                var root = (Expression) ArtemisFields.FILTER_EXPRESSION.get(parsed);
                NoLocalComparison.applyToEachAlternative(
                        parsed.getFilterString().toString(), root);
                visit(new Term(root, fallback));
            }
        }
    }

    private static void visit(Term root) {
        var pending = new ArrayDeque<>(List.of(root));
        // BETWEEN refers to its operand twice.
        var seen = Collections.newSetFromMap(new IdentityHashMap<Expression, Boolean>());
        while (!pending.isEmpty()) {
            var term = pending.pop();
            var next = term.expression();
            if (!seen.add(next)) {
                continue;
            }
            if (next instanceof LogicExpression logic) {
                ((List<?>) ArtemisFields.LOGIC_TERMS.get(logic))
                        .forEach(operand -> pending.push(term.operand((Expression) operand, false)));
            } else if (next instanceof BinaryExpression binary) {
                binary.setLeft(JmsHeader.correct(binary.getLeft(), binary, binary.getExpressionSymbol()));
                binary.setRight(JmsHeader.correct(binary.getRight(), binary, binary.getExpressionSymbol()));
                pending.push(term.operand(binary.getLeft(), FALSE.equals(binary.getRight())));
                pending.push(term.operand(binary.getRight(), FALSE.equals(binary.getLeft())));
                NoLocalComparison.correct(binary);
            } else if (next instanceof UnaryExpression unary) {
                unary.setRight(JmsHeader.correct(unary.getRight(), unary, unary.getExpressionSymbol()));
                pending.push(term.operand(unary.getRight(), "NOT".equals(unary.getExpressionSymbol())));
                LinearLike.correct(unary);
            } else if (next instanceof XPathExpression xpath) {
                XPathSelector.setFallback(xpath, term.fallback());
            }
        }
    }

    /** A part of a filter, and the result that it is to have if it cannot be evaluated. */
    private record Term(Expression expression, boolean fallback) {
        Term operand(Expression operand, boolean isNegated) {
            return new Term(operand, fallback != isNegated);
        }
    }
}
