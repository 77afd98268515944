/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import java.util.Arrays;
import java.util.Optional;

/** The criterion by which the subscriptions of a topic filter messages. It is fixed when the topic is created. */
public enum FilterType {
    TAGS(1),
    ROUTING_KEY(2);

    private final int number;

    FilterType(int number) {
        this.number = number;
    }

    /** Returns the number that CMQ uses for this type. */
    public int number() {
        return number;
    }

    /** Returns the type with the given CMQ number. */
    public static Optional<FilterType> of(int number) {
        return Arrays.stream(values()).filter(type -> type.number == number).findFirst();
    }
}
