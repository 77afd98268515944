/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import io.quorummq.core.artemis.extension.ArtemisFields;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;
import org.apache.activemq.artemis.selector.filter.BinaryExpression;
import org.apache.activemq.artemis.selector.filter.Expression;
import org.apache.activemq.artemis.selector.filter.LogicExpression;
import org.apache.activemq.artemis.selector.filter.UnaryExpression;
import org.jspecify.annotations.Nullable;

/** Corrects the comparisons of a filter after Artemis has parsed it. The filter's text stays as the client sent it. */
public final class FilterCorrector implements ActiveMQServerConsumerPlugin {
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
                visit((Expression) ArtemisFields.FILTER_EXPRESSION.get(parsed));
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
                ((List<?>) ArtemisFields.LOGIC_TERMS.get(logic)).forEach(term -> pending.push((Expression) term));
            } else if (next instanceof BinaryExpression binary) {
                pending.push(binary.getLeft());
                pending.push(binary.getRight());
                NoLocalComparison.correct(binary);
            } else if (next instanceof UnaryExpression unary) {
                pending.push(unary.getRight());
                LinearLike.correct(unary);
            }
        }
    }
}
