/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split.automatic;

import io.quorummq.control.protocol.SplitProposal;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.artemis.split.NameLoad;
import io.quorummq.core.tenant.ConsumerLogins.Group;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.Tenant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the tenant or range that divides a shard most evenly. It separates no login from names that it cannot reach on
 * another shard, nor from its busy names, whose messages would then cost both shards more than they cost one now.
 *
 * @param cutsOffOperators tests whether an operator would lose a tenant that it may use now
 */
record SplitProposer(int shard, List<TenantPart> tenants, Measure measure, Predicate<SplitProposal> cutsOffOperators) {
    private static final int SHOWN_LOGINS_MAX = 5;
    private static final int SHOWN_CHARACTERS_MAX = 256;

    /** What is divided, and the percentage of it that each side must get. */
    enum Measure {
        QUEUES("queues", 10),
        RATE("messages", 20),
        SIZE("bytes", 20);

        private final String noun;
        private final int percentMin;

        Measure(String noun, int percentMin) {
            this.noun = noun;
            this.percentMin = percentMin;
        }
    }

    /**
     * What the shard has of one tenant.
     *
     * @param names not empty
     * @param groups the logins that would lose a name on another shard
     * @param busy the logins whose messages would pass through two shards
     */
    record TenantPart(Tenant tenant, List<NameLoad> names, List<Group> groups, List<Group> busy) {}

    private record Candidate(SplitProposal proposal, double weight) {}

    /**
     * Returns the best proposal that passes the check. One that needs the administrator's approval comes last.
     *
     * @param check describes why the shard would reject a proposal even if its tenant were spread
     */
    SplitProposal propose(Function<SplitProposal, Optional<String>> check) {
        var total = tenants.stream().mapToDouble(this::weight).sum();
        if (total <= 0) {
            return SplitProposal.none("it has no named queues or topics that could move");
        }
        var candidates = tenants.stream()
                .flatMap(part -> candidates(part, total / 2))
                .filter(candidate -> smallerPercent(candidate, total) >= percentMin())
                .sorted(Comparator.comparing(
                                (Candidate candidate) -> candidate.proposal().needsApproval())
                        .thenComparingDouble(candidate ->
                                -smallerPercent(candidate, total) - preferencePercent(candidate.proposal())))
                .map(Candidate::proposal)
                .toList();
        var rejections = new ArrayList<String>();
        for (var candidate : candidates) {
            var rejection = check.apply(candidate);
            if (rejection.isEmpty()) {
                return candidate;
            }
            rejections.add(candidate.description() + " cannot move: " + rejection.get());
        }
        return SplitProposal.none(rejections.isEmpty() ? explainIndivisible(total) : rejections.get(0));
    }

    private Stream<Candidate> candidates(TenantPart part, double target) {
        var tenant = part.tenant();
        var candidates = new ArrayList<Candidate>();
        if (tenant.ranges().isEmpty()) {
            candidates.add(candidate(part, null));
        }
        var weights = part.names().stream().collect(Collectors.toMap(NameLoad::name, this::weight, Double::sum));
        new RangeFinder(
                        weights,
                        Stream.concat(part.groups().stream(), part.busy().stream())
                                .toList())
                .nearest(target, tenant.ranges().of(shard, tenant.shard()))
                .ifPresent(range -> candidates.add(candidate(part, range)));
        return candidates.stream();
    }

    private Candidate candidate(TenantPart part, @Nullable NameRange range) {
        var moving = part.names().stream()
                .filter(name -> range == null || range.contains(name.name()))
                .toList();
        var proposal = new SplitProposal(
                part.tenant().name(),
                range,
                moving.stream().mapToLong(NameLoad::queues).sum(),
                Math.round(moving.stream().mapToDouble(NameLoad::rate).sum()),
                null);
        var weight = moving.stream().mapToDouble(this::weight).sum();
        if (cutsOffOperators.test(proposal)) {
            return new Candidate(proposal.onlyByHand(), weight);
        }
        return new Candidate(range == null || part.tenant().isSpread() ? proposal : proposal.onceSpread(), weight);
    }

    private static double smallerPercent(Candidate candidate, double total) {
        return 100 * Math.min(candidate.weight(), total - candidate.weight()) / total;
    }

    /** A tenant that stays in one piece needs no forwarding, and moving the default tenant also moves the operators. */
    private static int preferencePercent(SplitProposal candidate) {
        if (candidate.range() != null) {
            return 0;
        }
        return candidate.tenant().isDefault() ? 10 : 15;
    }

    private String explainIndivisible(double total) {
        var noun = measure.noun;
        var largest = Collections.max(tenants, Comparator.comparingDouble(this::weight));
        var tenant = largest.tenant();
        var heaviest = Collections.max(largest.names(), Comparator.comparingDouble(this::weight));
        if (100 * weight(heaviest) > (100 - percentMin()) * total) {
            return "most of its " + noun + " belong to "
                    + LineSanitizer.of(tenant.name().addressOf(heaviest.name()), SHOWN_CHARACTERS_MAX)
                    + ", and one queue or topic cannot be divided; use several";
        }
        if (100 * weight(largest) < percentMin() * total) {
            return "a split moves one tenant, and none has " + percentMin() + "% of its " + noun
                    + "; add a shard for new tenants with 'quorummq shard add'";
        }
        if (!largest.busy().isEmpty()) {
            return "a split would add load, because one leader serves all connections of a login, and these use names on both sides: "
                    + listed(largest.busy().stream().map(Group::login))
                    + "; give each application its own login with 'quorummq credential add ID --near QUEUE'";
        }
        return largest.groups().isEmpty()
                ? "no range of tenant " + tenant.name() + " has " + percentMin() + "% of its " + noun
                : "every useful range of tenant " + tenant.name() + " would cut off consumers of the logins "
                        + listed(largest.groups().stream().map(Group::login))
                        + "; give each group of consumers its own credential with --near";
    }

    static String listed(Stream<String> logins) {
        return logins.limit(SHOWN_LOGINS_MAX).collect(Collectors.joining(", "));
    }

    private int percentMin() {
        return measure.percentMin;
    }

    private double weight(TenantPart part) {
        return part.names().stream().mapToDouble(this::weight).sum();
    }

    private double weight(NameLoad name) {
        return switch (measure) {
            case QUEUES -> (double) name.queues();
            case RATE -> name.rate();
            case SIZE -> (double) name.bytes();
        };
    }
}
