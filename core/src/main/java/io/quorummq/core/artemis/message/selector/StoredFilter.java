/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Threads;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.selector.filter.Filterable;
import org.jspecify.annotations.Nullable;

/**
 * A stored filter that cannot be parsed, or that is deeper than a new one may be. A fallback decides from the moment at
 * which it fails. It keeps its text, because a client deletes a subscription whose filter differs from its own.
 */
public final class StoredFilter implements Filter {
    /** Whether a deep filter fits the usual stack depends on how much of the parser has been compiled. */
    private static final long PARSER_STACK_BYTES = 32L << 20;

    private final SimpleString text;
    private final Consumer<Throwable> onFailure;
    private final BooleanSupplier fallback;
    private volatile @Nullable Filter parsed;

    private StoredFilter(
            SimpleString text, @Nullable Filter parsed, Consumer<Throwable> onFailure, BooleanSupplier fallback) {
        this.fallback = fallback;
        this.text = text;
        this.parsed = parsed;
        this.onFailure = onFailure;
    }

    /**
     * Parses and corrects a text that is not empty, without the limits for new filters.
     *
     * @param onFailure is called when the filter is disabled, now or while it is matched
     * @param fallback is the result of each match of the disabled filter
     */
    public static Filter load(SimpleString text, Consumer<Throwable> onFailure, BooleanSupplier fallback)
            throws InterruptedException {
        var isDeep = SelectorDepthLimit.isTooDeep(text.toString());
        var parsing = new FutureTask<>(() -> {
            var filter = FilterImpl.createFilter(text);
            FilterCorrector.applyToRoute(filter);
            return filter;
        });
        if (isDeep) {
            Threads.startWithStack("quorummq-filter-parser", PARSER_STACK_BYTES, parsing);
        } else {
            parsing.run();
        }
        try {
            return isDeep ? new StoredFilter(text, parsing.get(), onFailure, fallback) : parsing.get();
        } catch (ExecutionException e) {
            onFailure.accept(FutureFailure.cause(e));
            return new StoredFilter(text, null, onFailure, fallback);
        }
    }

    /** Returns the same filter with a valid text that no other filter has. */
    public Filter withParsableText() {
        return new StoredFilter(SimpleString.of("QMQ_REPLACED_FILTER IS NOT NULL"), parsed, onFailure, fallback);
    }

    @Override
    public boolean match(Message message) {
        return evaluate(filter -> filter.match(message));
    }

    @Override
    public boolean match(Map<String, String> properties) {
        return evaluate(filter -> filter.match(properties));
    }

    @Override
    public boolean match(Filterable filterable) {
        return evaluate(filter -> filter.match(filterable));
    }

    private boolean evaluate(Predicate<Filter> matching) {
        var filter = parsed;
        try {
            return filter == null ? fallback.getAsBoolean() : matching.test(filter);
        } catch (StackOverflowError e) {
            parsed = null;
            onFailure.accept(e);
            return fallback.getAsBoolean();
        }
    }

    @Override
    public SimpleString getFilterString() {
        return text;
    }
}
