/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import io.quorummq.replication.store.Generation;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a node of a paired site keeps on its disk about the pairing.
 *
 * @param pairing the ID of the pairing
 * @param other the other site, with its nodes as last heard of
 * @param generation the {@link Generation} of the primary that this node belongs to or follows
 * @param promotion the promotion for which this node is prepared, or by which it became a primary
 * @param seal on a primary, the switchover for which it is sealed; on a standby, one that has been canceled
 */
public record SiteState(
        UUID pairing,
        Site other,
        SiteRole role,
        int generation,
        @Nullable Promotion promotion,
        @Nullable String seal) {
    public SiteState withOther(Site now) {
        return new SiteState(pairing, now, role, generation, promotion, seal);
    }

    public SiteState withRole(SiteRole next, @Nullable Promotion cause) {
        return new SiteState(pairing, other, next, generation, cause, seal);
    }

    public SiteState withGeneration(int reached) {
        return new SiteState(pairing, other, role, Math.max(generation, reached), promotion, seal);
    }

    public SiteState withSeal(@Nullable String id) {
        return new SiteState(pairing, other, role, generation, promotion, id);
    }

    /**
     * Returns the state of a primary after it has heard from a node. It is demoted by any later generation, and keeps
     * its seal only if that generation has everything that this node has confirmed.
     */
    public SiteState afterHearing(SiteStatus node) {
        if (role != SiteRole.PRIMARY || node.generation() <= generation) {
            return this;
        }
        var cause = node.promotion();
        var isPlanned = cause != null && Objects.equals(cause.seal(), seal);
        return new SiteState(pairing, other, SiteRole.DEMOTING, node.generation(), cause, isPlanned ? seal : null);
    }
}
