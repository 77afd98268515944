/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import io.quorummq.core.Audit;
import java.io.IOException;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a stopped node the files of its next role. Each change begins with a durable record in the {@link SiteState}, and is
 * repeated after a crash.
 */
public final class RoleChange {
    private static final Logger LOG = LoggerFactory.getLogger(RoleChange.class);
    private static final int UNKNOWN_HISTORY = -1;

    private RoleChange() {}

    /**
     * Completes a pending change, and returns whether the node is to start as a standby. A primary first asks the other
     * nodes, for a few seconds at most, whether it has been replaced.
     */
    public static boolean settle(SiteStorage files, SiteClient client) throws IOException {
        if (files.state().role() == SiteRole.PRIMARY) {
            SiteSurvey.take(files, client).statuses().forEach(node -> files.update(state -> state.afterHearing(node)));
        }
        var state = files.state();
        if (state.role() == SiteRole.PROMOTING) {
            var promotion = Objects.requireNonNull(state.promotion());
            if (promotion.resumes().isPresent()) {
                files.takeBack(state.former().orElseThrow());
            } else {
                files.promote(promotion);
                state.former().filter(files::has).ifPresent(RoleChange::reportKept);
            }
            files.update(now -> SiteState.of(now.pairing(), now.other(), SiteRole.PRIMARY, now.generation())
                    .withRole(SiteRole.PRIMARY, promotion));
            Audit.log("somebody (standby command)", "promoted this node to generation " + promotion.generation());
        } else if (state.role() == SiteRole.DEMOTING) {
            // Release 0.4.0 may have begun the change, and records no former files.
            files.setAside(state.former().orElse(new FormerFiles(UNKNOWN_HISTORY, state.generation(), false, 0)));
            files.update(now -> now.withRole(SiteRole.STANDBY, now.promotion()).withSeal(null));
        }
        return files.state().role() != SiteRole.PRIMARY;
    }

    /** Logs that the former files of a node are left to the operator. */
    static void reportKept(FormerFiles former) {
        LOG.warn(
                "Keeping data/{}, which may hold messages that the new primary lacks. Read it with 'quorummq backup --offline', or delete it",
                former.directory());
    }
}
