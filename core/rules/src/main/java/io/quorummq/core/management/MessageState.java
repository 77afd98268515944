/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import io.quorummq.core.CmqError;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The state of a message that is in a queue. */
public enum MessageState {
    VISIBLE,
    /** An HTTP consumer has a lease on it, or it has been delivered to a consumer of another protocol. */
    LEASED,
    /** It has failed, and waits for its next attempt. */
    BACKING_OFF,
    /** It waits for the time that its producer has set. */
    DELAYED;

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Parses labels that are separated by commas, or {@code all}. */
    public static Set<MessageState> parse(String parameter, String labels) {
        if (labels.equals("all")) {
            return EnumSet.allOf(MessageState.class);
        }
        return Stream.of(labels.split(",", -1))
                .map(label -> Stream.of(values())
                        .filter(state -> state.label().equals(label.strip()))
                        .findAny()
                        .orElseThrow(() -> CmqError.OUT_OF_RANGE.because(
                                parameter, labels, "all, or a list of visible, leased, backing-off and delayed")))
                .collect(Collectors.toSet());
    }
}
