/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import java.util.Locale;

/** The kinds of stored items that an engine sets aside if it cannot read them. */
public enum UnreadableKind {
    MESSAGE,
    FILTER,
    MQTT_SESSION,
    /** The attributes, settings or owner of an object such as a queue, topic or tenant. */
    RECORD;

    /** Returns the name of this kind in logs and metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
