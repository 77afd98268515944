/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a node tells the nodes of both sites about itself.
 *
 * @param promotion the last promotion that it knows of
 * @param seal on a primary, the switchover for which shard 0 is sealed; on a standby, the one for which all shards are
 * @param isReady whether it serves clients as a primary, or has a complete copy as a standby
 * @param details empty if the node runs release 0.4.0
 */
public record SiteStatus(
        Site site,
        String node,
        SiteRole role,
        int generation,
        @Nullable Promotion promotion,
        @Nullable String seal,
        boolean isReady,
        Progress progress,
        Optional<Details> details) {
    /** Clients cannot work from the seal of a switchover until the standby has caught up. */
    private static final Duration LAG_MAX = Duration.ofSeconds(30);

    /** Returns why this standby node could not take over now, if it could not. */
    public Optional<String> obstacle(Instant now) {
        if (!progress.problem().isEmpty()) {
            return Optional.of(progress.problem());
        }
        return isReady ? excessiveLag(now) : Optional.of("has no complete copy yet");
    }

    /** Returns the directories of the copies that this standby node has kept aside. */
    public List<String> unverifiedCopies() {
        return details.map(Details::unverifiedCopies).orElse(List.of());
    }

    /** Describes what needs an operator's attention although it is no obstacle. */
    public Optional<String> warning() {
        return unverifiedCopies().isEmpty()
                ? Optional.empty()
                : Optional.of("the primary may lack writes that this node has kept in "
                        + String.join(" and ", unverifiedCopies()) + ": see docs/operations/standby.md");
    }

    Optional<FormerFiles> former() {
        return details.flatMap(Details::former);
    }

    Optional<String> excessiveLag(Instant now) {
        return Optional.of(progress.lag(now))
                .filter(lag -> lag.compareTo(LAG_MAX) > 0)
                .map(lag -> "is " + lag.toSeconds() + " s behind; allowed: " + LAG_MAX.toSeconds() + " s");
    }

    /** Returns the services that a node of one site has and the other site lacks, once all of its nodes have named theirs. */
    public static List<String> servicesOnlyOn(Collection<SiteStatus> one, Collection<SiteStatus> other) {
        var known = other.stream().flatMap(node -> node.details.stream()).toList();
        if (known.isEmpty() || other.stream().anyMatch(node -> node.site.nodes().size() > known.size())) {
            return List.of();
        }
        return one.stream()
                .flatMap(node -> node.details.stream())
                .flatMap(node -> node.services().stream())
                .filter(service ->
                        known.stream().noneMatch(node -> node.services().contains(service)))
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * What else bears on a change of the roles.
     *
     * @param former the files to which a sealed primary can return, or a standby node while it has no better copy
     * @param services what the node's own configuration makes it run as a primary, such as backups and plugins
     * @param unverifiedCopies see {@link StandbyCopy#unverifiedCopies}
     */
    public record Details(
            boolean isRemoved, Optional<FormerFiles> former, List<String> services, List<String> unverifiedCopies) {
        public Details {
            services = List.copyOf(services);
            unverifiedCopies = List.copyOf(unverifiedCopies);
        }
    }

    /**
     * How far a standby node has come.
     *
     * @param untilMillis the cluster time before which it has every confirmed write, or 0
     * @param bytesBehind the size of the entries that were waiting at its last request
     * @param problem why it is not following, or an empty string
     */
    public record Progress(List<Long> indexes, long untilMillis, long bytesBehind, String problem) {
        public static final Progress NONE = new Progress(List.of(), 0, 0, "");

        public Progress {
            indexes = List.copyOf(indexes);
        }

        public Duration lag(Instant now) {
            return Duration.ofMillis(Math.max(0, now.toEpochMilli() - untilMillis));
        }

        public Progress withProblem(String text) {
            return new Progress(indexes, untilMillis, bytesBehind, text);
        }
    }
}
