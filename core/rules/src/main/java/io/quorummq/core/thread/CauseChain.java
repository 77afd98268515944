/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Searches an exception and its causes, from the outermost to the innermost. */
public final class CauseChain {
    private CauseChain() {}

    /** Returns the failure followed by its causes, each once even if they form a cycle. Null gives an empty list. */
    public static List<Throwable> of(@Nullable Throwable failure) {
        var chain = new ArrayList<Throwable>();
        for (var cause = failure; cause != null && !chain.contains(cause); cause = cause.getCause()) {
            chain.add(cause);
        }
        return chain;
    }

    /** Returns the outermost exception of the given type, which may be the failure itself. */
    public static <T extends Throwable> Optional<T> find(@Nullable Throwable failure, Class<T> type) {
        return of(failure).stream().filter(type::isInstance).map(type::cast).findFirst();
    }

    /** Returns whether the failure or one of its causes has the given type. */
    public static boolean contains(@Nullable Throwable failure, Class<? extends Throwable> type) {
        return find(failure, type).isPresent();
    }

    /** Returns the innermost cause, or the failure itself if it has no cause. */
    public static Throwable root(Throwable failure) {
        var chain = of(failure);
        return chain.getLast();
    }
}
