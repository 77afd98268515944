/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import io.quorummq.replication.store.Generation;
import java.util.Optional;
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
 * @param former the files to which this node can return
 * @param isRemoved present if the primary has ended the pairing
 */
public record SiteState(
        UUID pairing,
        Site other,
        SiteRole role,
        int generation,
        @Nullable Promotion promotion,
        @Nullable String seal,
        Optional<FormerFiles> former,
        Optional<Boolean> isRemoved) {

    /** Returns the state of a node that has just been paired. */
    public static SiteState of(UUID pairing, Site other, SiteRole role, int generation) {
        return new SiteState(pairing, other, role, generation, null, null, Optional.empty(), Optional.empty());
    }

    SiteState withOther(Site now) {
        return new SiteState(pairing, now, role, generation, promotion, seal, former, isRemoved);
    }

    SiteState withRole(SiteRole next, @Nullable Promotion cause) {
        return new SiteState(pairing, other, next, generation, cause, seal, former, isRemoved);
    }

    SiteState withGeneration(int reached) {
        return new SiteState(pairing, other, role, Math.max(generation, reached), promotion, seal, former, isRemoved);
    }

    public SiteState withSeal(@Nullable String id) {
        return new SiteState(pairing, other, role, generation, promotion, id, former, isRemoved);
    }

    SiteState withFormer(@Nullable FormerFiles files) {
        return new SiteState(pairing, other, role, generation, promotion, seal, Optional.ofNullable(files), isRemoved);
    }

    SiteState removed() {
        return new SiteState(pairing, other, role, generation, promotion, seal, former, Optional.of(true));
    }

    SiteState promoting(Promotion decided) {
        return withRole(SiteRole.PROMOTING, decided).withGeneration(decided.generation());
    }

    /** Returns the state of a primary after it has heard from a node. Any later generation with other files demotes it. */
    public SiteState afterHearing(SiteStatus node) {
        if (role != SiteRole.PRIMARY || node.generation() <= generation) {
            return this;
        }
        var cause = node.promotion();
        var heard = withGeneration(node.generation());
        if (cause != null && cause.generation() == node.generation() && cause.returnsTo(history())) {
            return heard.withRole(SiteRole.PRIMARY, cause);
        }
        var isSealed = cause != null && seal != null && seal.equals(cause.seal());
        return heard.withRole(SiteRole.DEMOTING, cause)
                .withSeal(isSealed ? seal : null)
                .withFormer(new FormerFiles(
                        history(), node.generation(), isSealed, cause == null ? 0 : cause.untilMillis()));
    }

    private int history() {
        return promotion == null ? generation : promotion.resumes().orElse(generation);
    }

    /**
     * Describes the files of a sealed primary, whose standby may have been promoted unnoticed.
     *
     * @param recovered the latest generation of any shard
     */
    public Optional<FormerFiles> sealedFiles(int recovered, long sealedMillis) {
        return role == SiteRole.PRIMARY && seal != null
                ? Optional.of(new FormerFiles(history(), Math.max(generation, recovered) + 1, true, sealedMillis))
                : Optional.empty();
    }

    /** Returns the state of a primary that continues with its {@link #sealedFiles}. */
    public SiteState resumed(Promotion resumption) {
        if (role != SiteRole.PRIMARY || !resumption.returnsTo(history()) || resumption.generation() <= generation) {
            throw new IllegalStateException("its role has just changed");
        }
        return withRole(role, resumption).withGeneration(resumption.generation());
    }
}
