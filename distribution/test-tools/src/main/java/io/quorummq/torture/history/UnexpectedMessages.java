/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Records messages that were received in a run of the fault-injection test but do not
 * correspond to any sent message.
 */
final class UnexpectedMessages {
    private static final int TEXT_SHOWN_MAX = 80;

    private final ConcurrentLinkedQueue<String> unexpected = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<String> corrupt = new ConcurrentLinkedQueue<>();

    void unexpected(String by, String name, long now) {
        unexpected.add(describe(by, name, now));
    }

    void corrupt(String by, String text, long now) {
        corrupt.add(describe(by, text, now));
    }

    private static String describe(String by, String text, long now) {
        var shown = text.length() > TEXT_SHOWN_MAX ? text.substring(0, TEXT_SHOWN_MAX) + "..." : text;
        return shown + ": " + by + " received " + now / 1_000_000 + " (ms), " + text.length() + " characters";
    }

    List<String> unexpected() {
        return List.copyOf(unexpected);
    }

    List<String> corrupt() {
        return List.copyOf(corrupt);
    }
}
