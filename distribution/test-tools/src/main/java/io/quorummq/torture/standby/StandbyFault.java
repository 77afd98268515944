/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.standby;

import java.io.IOException;
import java.util.Locale;

/** The faults of {@code torture --standby}. Each leaves all nodes running and the link intact. */
public enum StandbyFault {
    CUT_LINK("Drop all packets between the sites", SiteFaults::cutLink),
    KILL_STANDBY("Kill one or all nodes of the standby", SiteFaults::killStandby),
    KILL_BOTH_SITES("Kill a node of each site, or all six", SiteFaults::killBothSites),
    SPLIT("Split a shard while a standby node is down", SiteFaults::split),
    SWITCHOVER("Exchange the roles of the sites", SiteFaults::switchOver),
    CRASHED_SWITCHOVER(
            "Kill the command and nodes at the next step of a switchover, then finish or cancel it",
            SiteFaults::crashSwitchover),
    FORCED_PROMOTION(
            "Promote the standby while the primary is dead, or is cut off and keeps serving", SiteFaults::promote);

    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // A method reference has no state.
    private final Injection injection;

    private interface Injection {
        void inject(SiteFaults faults) throws IOException, InterruptedException;
    }

    StandbyFault(String description, Injection injection) {
        this.description = description;
        this.injection = injection;
    }

    public String description() {
        return description;
    }

    void inject(SiteFaults faults) throws IOException, InterruptedException {
        injection.inject(faults);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
