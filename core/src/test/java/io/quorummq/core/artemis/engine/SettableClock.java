/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;

/** A test clock that either follows the system clock or is stopped, and that can be advanced. */
public final class SettableClock implements InstantSource {
    private final InstantSource base;
    private final AtomicLong aheadMillis = new AtomicLong();

    public SettableClock() {
        this(InstantSource.system());
    }

    private SettableClock(InstantSource base) {
        this.base = base;
    }

    /** Returns a stopped clock, on which time passes only when the test advances it. */
    public static SettableClock stopped() {
        return new SettableClock(InstantSource.fixed(Instant.now()));
    }

    @Override
    public Instant instant() {
        return base.instant().plusMillis(aheadMillis.get());
    }

    public void advance(Duration by) {
        aheadMillis.addAndGet(by.toMillis());
    }
}
