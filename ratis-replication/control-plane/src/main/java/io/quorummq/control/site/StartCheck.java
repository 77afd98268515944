/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import java.util.List;
import java.util.Optional;

/** Finds what would keep a standby node from starting as a primary, apart from its data. */
public interface StartCheck {
    /** Checks the configuration, the plugins and the ports now. */
    void refresh();

    /** Returns the result of the last check. Does not block. */
    Optional<String> problem();

    /** Returns the {@linkplain SiteStatus.Details#services services} that the last check has found. Does not block. */
    List<String> services();
}
