/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.trace;

import java.util.Locale;

/** What can happen to a message. They are stored by their place here: a new one comes last. */
public enum Stage {
    PRODUCED,
    STORED,
    DELIVERED,
    RETURNED,
    DELETED,
    EXPIRED,
    DEAD_LETTERED,
    PUSHED,
    /** Of all messages of a queue since some time. */
    REWOUND;

    /** As users read it. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
