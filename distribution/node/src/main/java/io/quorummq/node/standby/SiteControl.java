/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.protocol.AdminRequests.NodeRequest;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.site.Promotion;
import io.quorummq.control.site.Site;
import io.quorummq.control.site.SiteCommand;
import io.quorummq.control.site.SiteRole;
import io.quorummq.control.site.SiteState;
import io.quorummq.control.site.SiteStatus;
import io.quorummq.core.thread.Poller;
import io.quorummq.node.standby.SiteSurvey.NodeEntry;
import io.quorummq.replication.store.Generation;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Leads the two sites through a switchover or a promotion, on behalf of the command line. It keeps no state, so each
 * operation can be repeated after any crash. Failures are {@link IOException}s with a message for the operator.
 */
public final class SiteControl implements AutoCloseable {
    private static final Duration POLL_PERIOD = Duration.ofMillis(100);
    private static final Duration STEP_MAX = Duration.ofMinutes(1);
    private static final Duration START_MAX = Duration.ofMinutes(5);

    /** Clients cannot work from the seal until the standby has caught up. */
    private static final Duration LAG_MAX = Duration.ofSeconds(30);

    private final SiteFiles files;
    private final SiteClient client;
    private final Consumer<String> progress;
    private final InstantSource wall;
    private final Poller poller = Poller.SYSTEM;

    /**
     * Connects with the certificate of an instance.
     *
     * @param progress is given a line for each step that is complete
     */
    public SiteControl(InstanceDirectory home, Consumer<String> progress, InstantSource wall) {
        files = new SiteFiles(home);
        client = new SiteClient(files);
        this.progress = progress;
        this.wall = wall;
    }

    public SiteSurvey survey() {
        return SiteSurvey.take(files, client);
    }

    /** Works like {@link #survey} for the nodes of this instance's site. */
    public List<NodeEntry> surveyThisSite() {
        return SiteSurvey.ask(Site.of(files.cluster()), client).join();
    }

    /**
     * Makes this instance's site the primary without losing anything.
     *
     * @param without the nodes of this site that are left out
     */
    public void switchOver(Set<String> without) throws IOException, InterruptedException {
        var survey = survey();
        if (decided(survey, without).isEmpty()) {
            var nodes = participants(survey, without);
            var seal = sealOf(survey, nodes);
            requirePromotable(nodes);
            if (sealAndAwait(nodes, seal, without)) {
                prepare(nodes, seal);
            }
        }
        awaitServing();
        var isFollowed = poller.until(
                STEP_MAX,
                POLL_PERIOD,
                () -> survey().remote().stream()
                        .noneMatch(node -> node.is(status -> status.role().isPromoted())));
        progress.accept(
                isFollowed
                        ? "The old primary becomes the standby"
                        : "The old primary has not noticed the switchover yet, but stays sealed");
    }

    /** Returns false if nodes that an earlier attempt had prepared have promoted themselves meanwhile. */
    private boolean sealAndAwait(List<NodeEntry> nodes, String seal, Set<String> without)
            throws IOException, InterruptedException {
        try {
            seal(false, seal);
            progress.accept("Sealed the primary, which serves no clients now");
            awaitSeal(nodes, seal);
            progress.accept("The standby has everything that the primary has confirmed");
            return true;
        } catch (IOException e) {
            if (decided(survey(), without).isPresent()) {
                return false;
            }
            throw new IOException(e.getMessage() + ". " + tryToCancel(), e);
        }
    }

    private List<NodeEntry> requirePromotable(List<NodeEntry> nodes) throws IOException, InterruptedException {
        for (var node : nodes) {
            ask(node, SiteCommand.CHECK, Empty.INSTANCE);
        }
        return nodes;
    }

    private String sealOf(SiteSurvey survey, List<NodeEntry> nodes) throws IOException {
        var primaries = survey.remote().stream()
                .flatMap(node -> node.status().stream())
                .filter(status -> status.role() == SiteRole.PRIMARY)
                .toList();
        if (primaries.isEmpty()) {
            throw new IOException("no node of the primary responds" + failures(survey.remote())
                    + "; if it is lost, use 'quorummq standby promote'");
        }
        var begun = primaries.stream()
                .map(SiteStatus::seal)
                .filter(Objects::nonNull)
                .findAny();
        for (var node : nodes) {
            var lag = Duration.ofMillis(
                    wall.millis() - node.status().orElseThrow().progress().untilMillis());
            if (begun.isEmpty() && lag.compareTo(LAG_MAX) > 0) {
                throw new IOException("standby node " + node.node() + " is " + lag.toSeconds() + " s behind; allowed: "
                        + LAG_MAX.toSeconds() + " s. See 'quorummq standby status'");
            }
        }
        return begun.orElseGet(() -> UUID.randomUUID().toString());
    }

    /** Seals the primary, or with null unseals it, through whichever of its nodes responds. */
    private void seal(boolean isOnPrimary, @Nullable String id) throws IOException, InterruptedException {
        var failure = "a shard has no leader";
        var nodes = new ArrayDeque<NodeEntry>();
        for (var begun = System.nanoTime(); poller.since(begun).compareTo(STEP_MAX) < 0; poller.sleep(POLL_PERIOD)) {
            if (nodes.isEmpty()) {
                var survey = survey();
                requireNotPromoted(isOnPrimary ? survey.remote() : survey.local());
                (isOnPrimary ? survey.local() : survey.remote())
                        .stream()
                                .filter(node -> node.is(status -> status.role() == SiteRole.PRIMARY))
                                .forEach(nodes::add);
            }
            try {
                if (!nodes.isEmpty()
                        && client.call(nodes.remove().address(), SiteCommand.SEAL, new SiteCommand.Seal(id))) {
                    return;
                }
            } catch (IOException e) {
                failure = String.valueOf(e.getMessage());
            }
        }
        throw new IOException("the primary was not " + (id == null ? "unsealed" : "sealed") + " within "
                + STEP_MAX.toSeconds() + " s: " + failure);
    }

    private void awaitSeal(List<NodeEntry> nodes, String seal) throws IOException, InterruptedException {
        var waiting = new TreeSet<>(nodes.stream().map(NodeEntry::node).toList());
        for (var node : nodes) {
            // An earlier attempt may have left it frozen.
            client.call(node.address(), SiteCommand.CANCEL, new SiteCommand.Seal(null));
        }
        if (!poller.until(STEP_MAX, POLL_PERIOD, () -> {
            surveyThisSite().stream()
                    .filter(node -> node.is(status -> seal.equals(status.seal())))
                    .forEach(node -> waiting.remove(node.node()));
            return waiting.isEmpty();
        })) {
            throw new IOException("these standby nodes did not catch up within " + STEP_MAX.toSeconds() + " s: "
                    + String.join(", ", waiting));
        }
    }

    private String tryToCancel() throws InterruptedException {
        try {
            cancel(false);
            return "The switchover was canceled, and the primary serves clients";
        } catch (IOException e) {
            return "The primary may be sealed: repeat the command, or add --cancel";
        }
    }

    /**
     * Ends a switchover that has not been decided, so that the primary serves again. May be called on either site.
     *
     * @param isForced whether to go on without the promise of standby nodes that do not respond
     */
    public void cancel(boolean isForced) throws IOException, InterruptedException {
        var isOnPrimary = files.state().role().isPromoted();
        var survey = survey();
        var standby = isOnPrimary ? survey.remote() : survey.local();
        requireNotPromoted(standby);
        var seal = (isOnPrimary ? survey.local() : survey.remote())
                .stream()
                        .flatMap(node -> node.status().stream())
                        .map(SiteStatus::seal)
                        .filter(Objects::nonNull)
                        .findAny();
        for (var node : standby) {
            if (node.status().isPresent()) {
                client.call(node.address(), SiteCommand.CANCEL, new SiteCommand.Seal(seal.orElse(null)));
            } else if (!isForced) {
                throw new IOException("standby node " + node.node() + " does not respond, and may have been promoted: "
                        + node.failure() + ". If you know that it has not, add --force");
            }
        }
        seal(isOnPrimary, null);
        progress.accept("Canceled the switchover");
    }

    private static void requireNotPromoted(List<NodeEntry> standby) throws IOException {
        for (var node : standby) {
            if (node.is(status -> status.role().isPromoted())) {
                throw new IOException(
                        "node " + node.node() + " of the standby has been promoted, so it is too late to cancel");
            }
        }
    }

    /** Returns the time before which a forced promotion would keep every confirmed write. */
    public Instant previewPromotion(Set<String> without) throws IOException {
        var survey = survey();
        var decided = decidedByForce(survey, without);
        return Instant.ofEpochMilli(
                decided.isPresent()
                        ? decided.get().untilMillis()
                        : participants(survey, without).stream()
                                .mapToLong(node ->
                                        node.status().orElseThrow().progress().untilMillis())
                                .max()
                                .orElseThrow());
    }

    /** Makes this instance's site the primary with what it has, and returns the time before which that is everything. */
    public Instant promote(Set<String> without) throws IOException, InterruptedException {
        var survey = survey();
        var decided = decidedByForce(survey, without);
        var promotion =
                decided.isPresent() ? decided.get() : prepare(requirePromotable(participants(survey, without)), null);
        awaitServing();
        return Instant.ofEpochMilli(promotion.untilMillis());
    }

    /** Works like {@link #decided}, but fails if a switchover has made this site the primary, which has lost nothing. */
    private Optional<Promotion> decidedByForce(SiteSurvey survey, Set<String> without) throws IOException {
        var decided = decided(survey, without);
        if (decided.isPresent()
                && survey.local().stream().anyMatch(node -> node.is(status -> status.role() == SiteRole.PRIMARY))) {
            if (decided.get().seal() != null) {
                throw new IOException("this site is the primary; run the command on a node of the standby");
            }
            progress.accept("This site has already been promoted");
        }
        return decided;
    }

    /** Returns whether this site was promoted by force, and a node of the old primary may not know it. */
    public boolean mayHaveRival() {
        if (files.find()
                .map(SiteState::promotion)
                .filter(promotion -> promotion.seal() == null)
                .isEmpty()) {
            return false;
        }
        return !survey().remote().stream().allMatch(node -> node.is(status -> status.role() != SiteRole.PRIMARY));
    }

    /** Returns the promotion of this site that nothing can stop any more, if there is one. */
    private Optional<Promotion> decided(SiteSurvey survey, Set<String> without) throws IOException {
        var newest = survey.statuses().stream()
                .mapToInt(SiteStatus::generation)
                .max()
                .orElse(0);
        for (var node : survey.local()) {
            if (node.is(status -> status.role().isPromoted() && status.generation() == newest)) {
                return Optional.of(node.status()
                        .map(SiteStatus::promotion)
                        .orElseThrow(() ->
                                new IOException("this site is the primary; run the command on a node of the standby")));
            }
        }
        var prepared = survey.local().stream()
                .filter(node -> !without.contains(node.node()))
                .map(node -> node.status()
                        .filter(status -> status.role() == SiteRole.PREPARED)
                        .map(SiteStatus::promotion))
                .distinct()
                .toList();
        return prepared.size() == 1 && without.isEmpty() ? prepared.get(0) : Optional.empty();
    }

    private List<NodeEntry> participants(SiteSurvey survey, Set<String> without) throws IOException {
        var labels = survey.local().stream().map(NodeEntry::node).toList();
        if (!labels.containsAll(without) || without.containsAll(labels)) {
            throw new IOException("--without names " + String.join(", ", without) + "; allowed: some but not all of "
                    + String.join(", ", labels));
        }
        var nodes = survey.local().stream()
                .filter(node -> !without.contains(node.node()))
                .toList();
        for (var node : nodes) {
            if (!node.is(status -> status.isReady() && !status.role().isPromoted())) {
                throw new IOException("standby node " + node.node()
                        + (node.status().isEmpty()
                                ? " does not respond (" + node.failure() + ")"
                                : " has no complete copy")
                        + ": wait for it, or leave it out with --without " + node.node());
            }
        }
        return nodes;
    }

    /** Gives all nodes the union of what they have, and prepares them. */
    private Promotion prepare(List<NodeEntry> nodes, @Nullable String seal) throws IOException, InterruptedException {
        var frozen = new HashMap<NodeEntry, SiteCommand.Frozen>();
        for (var node : nodes) {
            frozen.put(node, ask(node, SiteCommand.FREEZE, Empty.INSTANCE));
        }
        var best = Collections.max(
                frozen.entrySet(),
                Comparator.comparingLong(
                        one -> one.getValue().status().progress().untilMillis()));
        var hub = best.getKey();
        var union = best.getValue();
        for (var node : nodes) {
            if (isAheadOf(Objects.requireNonNull(frozen.get(node)), union)) {
                union = ask(hub, SiteCommand.CATCH_UP, new NodeRequest(node.node()));
            }
        }
        for (var node : nodes) {
            if (!node.equals(hub) && isAheadOf(union, Objects.requireNonNull(frozen.get(node)))) {
                ask(node, SiteCommand.CATCH_UP, new NodeRequest(hub.node()));
            }
        }
        if (seal != null && !seal.equals(union.status().seal())) {
            throw new IOException("the primary was unsealed during the switchover; repeat the command");
        }
        progress.accept("All standby nodes have the same data");
        var state = union.status().progress();
        var generation = frozen.values().stream()
                .mapToInt(node -> node.status().generation())
                .reduce(Generation.latestOf(state.indexes()).number(), Math::max);
        var members = nodes.stream().collect(Collectors.toMap(NodeEntry::node, node -> UUID.randomUUID()));
        var promotion =
                new Promotion(generation + 1, members, state.indexes().size(), union.hash(), state.untilMillis(), seal);
        for (var node : nodes) {
            ask(node, SiteCommand.PREPARE, promotion);
            progress.accept("Prepared node " + node.node());
        }
        return promotion;
    }

    private static boolean isAheadOf(SiteCommand.Frozen one, SiteCommand.Frozen other) {
        var ahead = one.status().progress().indexes();
        var behind = other.status().progress().indexes();
        return IntStream.range(0, ahead.size())
                .anyMatch(shard -> shard >= behind.size() || ahead.get(shard) > behind.get(shard));
    }

    private <Q, R> R ask(NodeEntry node, SiteCommand<Q, R> command, Q request)
            throws IOException, InterruptedException {
        try {
            return client.call(node.address(), command, request);
        } catch (IOException e) {
            throw new IOException(
                    "standby node " + node.node() + " cannot be promoted (" + e.getMessage()
                            + "): repeat the command, if necessary with --without " + node.node(),
                    e);
        }
    }

    private void awaitServing() throws IOException, InterruptedException {
        if (!poller.until(
                START_MAX,
                POLL_PERIOD,
                () -> surveyThisSite().stream()
                        .anyMatch(node -> node.is(status -> status.role() == SiteRole.PRIMARY && status.isReady())))) {
            throw new IOException("this site does not serve clients after " + START_MAX.toMinutes()
                    + " minutes: see 'quorummq standby status' and the logs of its nodes");
        }
        progress.accept("This site is the primary and serves clients");
    }

    private static String failures(List<NodeEntry> nodes) {
        return nodes.stream()
                .map(NodeEntry::failure)
                .filter(text -> !text.isEmpty())
                .findFirst()
                .map(text -> " (" + text + ")")
                .orElse("");
    }

    @Override
    public void close() {
        client.close();
    }
}
