/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import io.quorummq.core.reflect.Proxies;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.JsonUtil;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.management.ActiveMQServerControl;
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
 * whose evaluator is the corrected filter. A filter that the broker stores, in a queue, divert or bridge, is only limited
 * here, and corrected where it is attached.
 */
public final class ManagementFilters implements InvocationHandler {
    private static final ThreadLocal<@Nullable Corrected> CURRENT = new ThreadLocal<>();

    private final Object control;
    private final Limit limit;

    /** Rejects a filter that is too long or too expensive. */
    public interface Limit {
        /** Checks a filter. The owner is the name of the queue, divert or bridge that is to store it, if any. */
        void check(String filter, @Nullable String owner) throws ActiveMQException;
    }

    private ManagementFilters(Object control, Limit limit) {
        this.control = control;
        this.limit = limit;
    }

    /** Returns the control on which management requests are to be invoked. */
    public static @Nullable Object guard(@Nullable Object control, Limit limit) {
        if (!(control instanceof QueueControl || control instanceof ActiveMQServerControl)) {
            return control;
        }
        Class<?> type = control instanceof QueueControl ? QueueControl.class : ActiveMQServerControl.class;
        return Proxies.of(type, new ManagementFilters(control, limit));
    }

    /** Returns the filter of the operation that this thread is executing, if the expression stands for it. */
    static Optional<XPathEvaluator> evaluatorOf(String expression) {
        var current = CURRENT.get();
        return current != null && current.text().equals(expression) ? Optional.of(current) : Optional.empty();
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method operation, Object[] arguments) throws Throwable {
        var parameters = operation.getParameters();
        var texts = new HashMap<String, String>();
        try {
            for (var i = 0; i < parameters.length; i++) {
                var declared = parameters[i].getAnnotation(Parameter.class);
                if (declared != null && arguments[i] instanceof String text && !text.isBlank()) {
                    if (!(control instanceof QueueControl)) {
                        texts.put(declared.name(), text);
                    } else if (declared.name().equals("filter")) {
                        arguments[i] = substitute(text);
                    }
                }
            }
            checkStoredFilter(texts);
            return Proxies.forward(operation, control, arguments);
        } finally {
            CURRENT.remove();
        }
    }

    private void checkStoredFilter(Map<String, String> arguments) throws ActiveMQException {
        for (var argument : arguments.entrySet()) {
            switch (argument.getKey()) {
                case "filter", "filterString" -> check(argument.getValue(), arguments.get("name"));
                case "queueConfiguration", "divertConfiguration", "bridgeConfiguration" -> {
                    var json = JsonUtil.readJsonObject(argument.getValue());
                    // Artemis takes the JSON text of a value that is not a string.
                    var other = Objects.toString(json.get(QueueConfiguration.FILTER_STRING), "");
                    check(
                            json.getString(QueueConfiguration.FILTER_STRING, other),
                            json.getString(QueueConfiguration.NAME, null));
                }
                default -> {}
            }
        }
    }

    private void check(String filter, @Nullable String owner) throws ActiveMQException {
        limit.check(filter, owner);
        SelectorDepthLimit.check(SimpleString.of(filter));
    }

    private String substitute(String text) throws ActiveMQException {
        check(text, null);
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
