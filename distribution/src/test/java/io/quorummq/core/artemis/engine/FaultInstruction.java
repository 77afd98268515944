/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import java.util.Locale;

/**
 * One line of a faulty broker's instruction file, such as {@code drop-paged orders 200}.
 *
 * @param after the number of messages that the queue receives before the fault is injected
 */
record FaultInstruction(BrokerFaultType crime, String queue, int after) {
    static FaultInstruction parse(String line) {
        var words = line.split(" ", -1);
        var crime = BrokerFaultType.valueOf(words[0].toUpperCase(Locale.ROOT).replace('-', '_'));
        return new FaultInstruction(crime, words[1], Integer.parseInt(words[2]));
    }

    BrokerFault createFault(BrokerFaultContext scene) {
        return switch (crime) {
            case DROP -> new DroppedMessageFault(this, scene, false);
            case DROP_PAGED -> new DroppedMessageFault(this, scene, true);
            case REVIVE -> new UndoneDeleteFault(this, scene, false);
            case REVIVE_PAGED -> new UndoneDeleteFault(this, scene, true);
            case LEAK -> new RolledBackDeliveryFault(this, scene, false);
            case LEAK_PAGED -> new RolledBackDeliveryFault(this, scene, true);
            case DOUBLE -> new DuplicateStoreFault(this, scene);
            case ALTER -> new AlteredBodyFault(this, scene);
            case OVERTAKE -> new ReorderingFault(this, scene);
            case HURRY -> new EarlyDeliveryFault(this, scene);
            case LEASE_TWICE -> new DoubleLeaseFault(this, scene);
            case VANISH -> new LostLeasedMessageFault(this, scene);
            case HONOUR_OLD_HANDLE -> new ExpiredHandleFault(this, scene);
        };
    }

    @Override
    public String toString() {
        return crime.name().toLowerCase(Locale.ROOT).replace('_', '-') + " " + queue + " " + after;
    }

    /** The kinds of faults that a faulty broker can inject. */
    enum BrokerFaultType {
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
