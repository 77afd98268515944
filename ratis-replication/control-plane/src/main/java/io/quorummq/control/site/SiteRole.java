/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import java.util.Locale;

/** What a node of a paired site does. It passes through the roles in this order, and then starts over. */
public enum SiteRole {
    STANDBY,
    /** It has stopped following, and is promoted as soon as the other nodes of its site are prepared too. */
    PREPARED,
    /** It is turning its copy, or its former files, into those of a primary. This cannot be canceled. */
    PROMOTING,
    PRIMARY,
    /** It has learned of a newer primary, and is putting its files aside. */
    DEMOTING;

    /** Returns whether the node serves clients, or is about to. */
    public boolean isPromoted() {
        return this == PROMOTING || this == PRIMARY;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
