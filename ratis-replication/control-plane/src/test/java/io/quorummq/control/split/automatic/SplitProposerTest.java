/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split.automatic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.SplitProposal;
import io.quorummq.control.split.automatic.SplitProposer.Measure;
import io.quorummq.control.split.automatic.SplitProposer.TenantPart;
import io.quorummq.core.artemis.split.NameLoad;
import io.quorummq.core.tenant.ConsumerLogins.Group;
import io.quorummq.core.tenant.NamePrefix;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.NameRanges;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SplitProposerTest {
    private static final Tenant ACME = tenant("acme");
    private static final Tenant SPREAD = ACME.withSpread(true);

    @Test
    void theTenantNearestToHalfMoves() {
        var proposal = propose(part(tenant("big"), 50), part(ACME, 40), part(tenant("small"), 30));

        assertThat(proposal).isEqualTo(new SplitProposal(new TenantName("big"), null, 50, 50, null));
    }

    @Test
    void aWholeTenantIsPreferredToARangeAndToTheDefaultTenant() {
        assertThat(propose(part(tenant("default").withSpread(true), 60), part(ACME, 40))
                        .description())
                .isEqualTo("tenant acme");
    }

    @Test
    void aRejectedCandidateIsSkipped() {
        var proposer = proposer(Measure.QUEUES, part(tenant("big"), 50), part(ACME, 40));

        var other = proposer.propose(part -> Optional.of("divert d").filter(text -> part.queues() == 50));
        var none = proposer.propose(part -> Optional.of("divert d"));

        assertThat(other.description()).isEqualTo("tenant acme");
        assertThat(none.obstacle()).isEqualTo("tenant big cannot move: divert d");
    }

    @Test
    void aSingleTenantIsDividedOnlyIfItIsSpread() {
        var proposal = propose(part(SPREAD, 100));

        assertThat(propose(part(ACME, 100)).obstacle()).contains("quorummq tenant set acme spread=1");
        assertThat(proposal.description()).isEqualTo("tenant acme (names from q50 onward)");
        assertThat(JsonCodec.parse(JsonCodec.bytes(proposal), SplitProposal.class))
                .isEqualTo(proposal);
    }

    @Test
    void aTenantThatCanMoveIsPreferredToSpreadingAnother() {
        assertThat(propose(part(ACME, 85), part(tenant("small"), 15)))
                .returns(null, SplitProposal::range)
                .returns(null, SplitProposal::obstacle);
    }

    @Test
    void aPartThatWouldCutOffOperatorsMovesOnlyByHand() {
        var parts = List.of(part(SPREAD, 70), part(tenant("small"), 30));
        var wholeOnly = new SplitProposer(0, parts, Measure.QUEUES, part -> part.range() == null);
        var anyPart = new SplitProposer(0, parts, Measure.QUEUES, part -> true);

        assertThat(wholeOnly.propose(part -> Optional.empty()))
                .returns("tenant acme (names from q20 onward)", SplitProposal::description)
                .returns(null, SplitProposal::obstacle);
        assertThat(anyPart.propose(part -> Optional.empty()).obstacle())
                .contains("names from q20 onward", "'quorummq shard split --tenant acme' with --from and --to");
    }

    @Test
    void aRangeStaysWithinTheNamesOfTheShard() {
        var divided = SPREAD.withRanges(NameRanges.NONE
                .with(new NameRange("q70x", Optional.of("q71")), 1)
                .with(new NameRange("q49x", Optional.of("q50")), 2));

        assertThat(propose(part(divided, 100)).description()).isEqualTo("tenant acme (names from q00 to q49x)");
    }

    @Test
    void theNamesOfALoginWithoutNearStay() {
        var login = new Group("home", Optional.empty(), Set.of("q10", "q55"), Set.of(new NamePrefix("q9")), false);

        assertThat(propose(part(SPREAD, 100, login)).description()).isEqualTo("tenant acme (names from q11 to q55)");
    }

    @Test
    void aRangeHasAllOrNoneOfTheNamesOfALoginWithNear() {
        var home = new Group("home", Optional.empty(), Set.of("q29"), Set.of(), false);
        var near = new Group("near", Optional.of("q40"), Set.of("q31", "q95"), Set.of(), false);

        assertThat(propose(part(SPREAD, 100, home, near)).description())
                .isEqualTo("tenant acme (names from q45 to q95)");
        assertThat(propose(part(
                                SPREAD,
                                100,
                                home,
                                new Group("near", Optional.of("q60"), Set.of("q70", "q80"), Set.of(), false)))
                        .description())
                .isEqualTo("tenant acme (names from q50 onward)");
    }

    @Test
    void aLoginThatConsumesEverythingPreventsTheSplit() {
        var login = new Group("AKIDall", Optional.empty(), Set.of(), Set.of(NamePrefix.ALL), false);

        assertThat(propose(part(SPREAD, 100, login)).obstacle()).contains("AKIDall", "--near");
    }

    @Test
    void oneHotQueueIsNotSplit() {
        var names = Stream.concat(
                        part(SPREAD, 50).names().stream(), Stream.of(new NameLoad(ACME.name(), "hot", 1, 900, 0)))
                .toList();
        var proposer = proposer(Measure.RATE, new TenantPart(SPREAD, names, List.of(), List.of()));

        assertThat(proposer.propose(part -> Optional.empty()).obstacle()).contains("acme.hot", "cannot be divided");
    }

    @Test
    void busyNamesMoveOnlyTogetherWithTheirLogin() {
        var names = part(SPREAD, 8).names();
        var all = names.stream().map(NameLoad::name).collect(Collectors.toSet());
        var shared = List.of(new Group("shared", Optional.empty(), all, Set.of(), false));
        var separate = List.of(
                new Group("first", Optional.empty(), Set.of("q00", "q01", "q02", "q03", "q04"), Set.of(), false),
                new Group("second", Optional.of("q05"), Set.of("q05", "q06", "q07"), Set.of(), false));

        for (var measure : Measure.values()) {
            assertThat(propose(measure, new TenantPart(SPREAD, names, List.of(), shared))
                            .obstacle())
                    .contains("would add load", ": shared;", "quorummq credential add ID --near QUEUE");
        }
        assertThat(propose(Measure.RATE, new TenantPart(SPREAD, names, List.of(), separate))
                        .description())
                .isEqualTo("tenant acme (names from q05 onward)");
    }

    @Test
    void storedBytesAreDividedEvenly() {
        assertThat(propose(Measure.SIZE, part(SPREAD, 100)).description())
                .isEqualTo("tenant acme (names from q68 to q98)");
    }

    private static SplitProposal propose(Measure measure, TenantPart part) {
        return proposer(measure, part).propose(any -> Optional.empty());
    }

    @Test
    void manySmallTenantsAreNotSplit() {
        var parts = IntStream.range(0, 20).mapToObj(n -> part(tenant("t" + n), 5));

        assertThat(propose(parts.toArray(TenantPart[]::new)).obstacle()).contains("quorummq shard add");
    }

    private static Tenant tenant(String name) {
        return new Tenant(new TenantName(name), Map.of());
    }

    /** Returns a tenant with the queues q00, q01 and so on. */
    private static TenantPart part(Tenant tenant, int queues, Group... groups) {
        var names = IntStream.range(0, queues)
                .mapToObj(n -> new NameLoad(tenant.name(), (n < 10 ? "q0" : "q") + n, 1, 1, n))
                .toList();
        return new TenantPart(tenant, names, List.of(groups), List.of());
    }

    private static SplitProposal propose(TenantPart... parts) {
        return proposer(Measure.QUEUES, parts).propose(part -> Optional.empty());
    }

    private static SplitProposer proposer(Measure measure, TenantPart... parts) {
        return new SplitProposer(0, List.of(parts), measure, part -> false);
    }
}
