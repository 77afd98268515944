/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.management.Parameter;
import org.apache.activemq.artemis.api.core.management.QueueControl;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.selector.filter.Filterable;
import org.apache.activemq.artemis.selector.filter.XPathExpression.XPathEvaluator;
import org.jspecify.annotations.Nullable;

/**
 * Limits and {@linkplain FilterCorrector corrects} the filter of an operation on Artemis' management address, such as
 * {@code removeMessages}. Artemis parses and uses that filter in one method, and its only hook in between is the
 * factory for {@code XPATH} evaluators. The operation therefore gets its filter quoted as an {@code XPATH} expression,
 * whose evaluator is the corrected filter.
 */
public final class ManagementFilters implements InvocationHandler {
    private static final ThreadLocal<@Nullable Corrected> CURRENT = new ThreadLocal<>();

    private final QueueControl control;
    private final Limit limit;

    /** Rejects a filter that is too long or too expensive. */
    public interface Limit {
        void check(String filter) throws ActiveMQException;
    }

    private ManagementFilters(QueueControl control, Limit limit) {
        this.control = control;
        this.limit = limit;
    }

    /** Returns the control on which management requests are to be invoked. */
    public static Object guard(QueueControl control, Limit limit) {
        return Proxy.newProxyInstance(
                QueueControl.class.getClassLoader(),
                new Class<?>[] {QueueControl.class},
                new ManagementFilters(control, limit));
    }

    /** Returns the filter of the operation that this thread is executing, if the expression stands for it. */
    static Optional<XPathEvaluator> evaluatorOf(String expression) {
        var current = CURRENT.get();
        return current != null && current.text().equals(expression) ? Optional.of(current) : Optional.empty();
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method operation, Object[] arguments) throws Throwable {
        var parameters = operation.getParameters();
        try {
            for (var i = 0; i < parameters.length; i++) {
                var declared = parameters[i].getAnnotation(Parameter.class);
                if (declared != null
                        && declared.name().equals("filter")
                        && arguments[i] instanceof String text
                        && !text.isBlank()) {
                    arguments[i] = substitute(text);
                }
            }
            return operation.invoke(control, arguments);
        } catch (InvocationTargetException e) {
            throw Objects.requireNonNull(e.getCause());
        } finally {
            CURRENT.remove();
        }
    }

    private String substitute(String text) throws ActiveMQException {
        limit.check(text);
        SelectorDepthLimit.check(SimpleString.of(text));
        var filter = FilterImpl.createFilter(text);
        if (filter == null) {
            return text;
        }
        FilterCorrector.applyTo(filter);
        CURRENT.set(new Corrected(text, filter));
        return "XPATH '" + text.replace("'", "''") + "'";
    }

    private record Corrected(String text, Filter filter) implements XPathEvaluator {
        @Override
        public boolean evaluate(Filterable message) {
            return filter.match(message);
        }
    }
}
