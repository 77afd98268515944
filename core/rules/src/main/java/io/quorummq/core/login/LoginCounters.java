/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.login;

import io.quorummq.core.credential.LoginResult;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts a node's external logins for its metrics. Thread-safe. */
public final class LoginCounters {
    private final Map<Class<?>, LongAdder> verifications = new ConcurrentHashMap<>();
    private final LongAdder cacheHits = new LongAdder();
    private final LongAdder pending = new LongAdder();

    void started() {
        pending.increment();
    }

    void finished(LoginResult result) {
        verifications
                .computeIfAbsent(result.getClass(), kind -> new LongAdder())
                .increment();
        pending.decrement();
    }

    void foundInCache() {
        cacheHits.increment();
    }

    /** Returns how many verifications have had a result of this kind, including the renewals. */
    public long verifications(Class<? extends LoginResult> kind) {
        var count = verifications.get(kind);
        return count == null ? 0 : count.sum();
    }

    public long cacheHits() {
        return cacheHits.sum();
    }

    /** Returns the number of verifications that are running or waiting for a thread. */
    public long pending() {
        return pending.sum();
    }
}
