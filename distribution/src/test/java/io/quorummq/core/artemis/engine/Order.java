/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import java.util.Locale;

/**
 * One line of a faulty broker's instruction file, such as {@code drop-paged orders 200}.
 *
 * @param after the number of messages that the queue receives before the fault is injected
 */
record Order(Crime crime, String queue, int after) {
    static Order parse(String line) {
        var words = line.split(" ", -1);
        var crime = Crime.valueOf(words[0].toUpperCase(Locale.ROOT).replace('-', '_'));
        return new Order(crime, words[1], Integer.parseInt(words[2]));
    }

    Misdeed misdeed(Scene scene) {
        return switch (crime) {
            case DROP -> new Drop(this, scene, false);
            case DROP_PAGED -> new Drop(this, scene, true);
            case REVIVE -> new Revival(this, scene, false);
            case REVIVE_PAGED -> new Revival(this, scene, true);
            case LEAK -> new Leak(this, scene, false);
            case LEAK_PAGED -> new Leak(this, scene, true);
            case DOUBLE -> new Doubling(this, scene);
            case ALTER -> new Alteration(this, scene);
            case OVERTAKE -> new Overtaking(this, scene);
            case HURRY -> new Hurry(this, scene);
            case LEASE_TWICE -> new SecondLease(this, scene);
            case VANISH -> new Vanishing(this, scene);
            case HONOUR_OLD_HANDLE -> new OldHandles(this, scene);
        };
    }

    @Override
    public String toString() {
        return crime.name().toLowerCase(Locale.ROOT).replace('_', '-') + " " + queue + " " + after;
    }

    /** The kinds of faults that a faulty broker can inject. */
    enum Crime {
        DROP,
        DROP_PAGED,
        REVIVE,
        REVIVE_PAGED,
        LEAK,
        LEAK_PAGED,
        DOUBLE,
        ALTER,
        OVERTAKE,
        HURRY,
        LEASE_TWICE,
        VANISH,
        HONOUR_OLD_HANDLE
    }
}
