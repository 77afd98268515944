/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import io.quorummq.control.protocol.AdminRequests.NodeRequest;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.site.SiteSurvey.NodeEntry;
import io.quorummq.core.thread.Poller;
import io.quorummq.replication.store.Generation;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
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
    private static final String WAY_BACK =
            "If the new primary cannot start, see 'quorummq standby promote' on the old one";

    private final SiteStorage files;
    private final SiteClient client;
    private final Consumer<String> progress;
    private final InstantSource wall;
    private final Supplier<UUID> newIds;
    private final Poller poller;

    /**
     * Acts for the site of an instance, whose files it only reads.
     *
     * @param progress is given a line for each step that is complete, and for each warning
     */
    public SiteControl(
            SiteStorage files,
            SiteClient client,
            Consumer<String> progress,
            InstantSource wall,
            Supplier<UUID> newIds) {
        this.files = files;
        this.client = client;
        this.progress = progress;
        this.wall = wall;
        this.newIds = newIds;
        poller = new Poller(client.scheduler()::nanoTime, client.scheduler()::sleep);
    }

    public SiteSurvey survey() {
        return SiteSurvey.take(files, client);
    }

    /** Works like {@link #survey} for the nodes of this instance's site. */
    public List<NodeEntry> surveyThisSite() {
        return client.join(SiteSurvey.ask(files.site(), client));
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
            var begun = begunSeal(survey);
            if (begun.isEmpty()) {
                checkBeforeSeal(survey, nodes);
            }
            var seal = begun.orElseGet(() -> newIds.get().toString());
            if (sealAndAwait(nodes, seal, without)) {
                prepare(nodes, seal, survey.newestGeneration());
            }
        } else if (survey.local().stream().anyMatch(SiteControl::serves) && !hasPrimary(survey.remote())) {
            progress.accept(
                    "This site is the primary already, so nothing was changed. To switch back, run the command on a node of the other site");
            return;
        }
        awaitServing();
        var isFollowed = poller.until(STEP_MAX, POLL_PERIOD, () -> !hasPrimary(survey().remote()));
        progress.accept(
                isFollowed
                        ? "The old primary becomes the standby"
                        : "The old primary has not noticed the switchover yet, but stays sealed");
    }

    private static boolean serves(NodeEntry node) {
        return node.is(status -> status.role() == SiteRole.PRIMARY && status.isReady());
    }

    private static boolean hasPrimary(List<NodeEntry> nodes) {
        return nodes.stream().anyMatch(node -> node.is(status -> status.role().isPromoted()));
    }

    /** Returns false if nodes that an earlier attempt had prepared have promoted themselves meanwhile. */
    private boolean sealAndAwait(List<NodeEntry> nodes, String seal, Set<String> without)
            throws IOException, InterruptedException {
        try {
            seal(false, SiteCommand.Seal.of(seal));
            progress.accept("Sealed the primary, which serves no clients now");
            awaitSeal(nodes, seal);
            requirePromotable(nodes, SiteCommand.Check.PLANNED); // The last entries may have changed the configuration.

            progress.accept("The standby has everything that the primary has confirmed");
            return true;
        } catch (IOException e) {
            if (decided(survey(), without).isPresent()) {
                return false;
            }
            throw new IOException(e.getMessage() + ". " + tryToCancel(), e);
        }
    }

    private List<NodeEntry> requirePromotable(List<NodeEntry> nodes, SiteCommand.Check check)
            throws IOException, InterruptedException {
        for (var node : nodes) {
            ask(node, SiteCommand.CHECK, check);
        }
        return nodes;
    }

    /** Returns the seal of an earlier attempt, and fails if there is no primary to switch over from. */
    private static Optional<String> begunSeal(SiteSurvey survey) throws IOException {
        if (survey.isRemoved()) {
            throw new IOException(StandbyRole.REMOVED);
        }
        var primaries = survey.remote().stream()
                .flatMap(node -> node.status().stream())
                .filter(status -> status.role() == SiteRole.PRIMARY)
                .toList();
        if (primaries.isEmpty()) {
            throw new IOException("no node of the primary responds" + failures(survey.remote())
                    + "; if it is lost, use 'quorummq standby promote'");
        }
        return primaries.stream().map(SiteStatus::seal).filter(Objects::nonNull).findAny();
    }

    private void checkBeforeSeal(SiteSurvey survey, List<NodeEntry> nodes) throws IOException, InterruptedException {
        var obstacle = survey.oldNodeObstacle();
        if (obstacle.isPresent()) {
            throw new IOException(obstacle.get());
        }
        requireCaughtUp(nodes);
        for (var node : nodes) {
            ask(node, SiteCommand.LONG_CHECK, SiteCommand.Check.WITH_DATA);
        }
        var labels = nodes.stream().map(NodeEntry::node).toList();
        var checked = surveyThisSite();
        requireCaughtUp(
                checked.stream().filter(node -> labels.contains(node.node())).toList());
        SiteStatus.servicesOnlyOn(SiteSurvey.statusesOf(survey.remote()), SiteSurvey.statusesOf(checked))
                .forEach(
                        service -> progress.accept("Warning: the primary has " + service + ", but this site does not"));
    }

    private void requireCaughtUp(List<NodeEntry> nodes) throws IOException {
        for (var node : nodes) {
            var obstacle = node.status().isEmpty()
                    ? Optional.of("does not respond")
                    : node.status().get().excessiveLag(wall.instant());
            if (obstacle.isPresent()) {
                throw new IOException(
                        "standby node " + node.node() + " " + obstacle.get() + ". See 'quorummq standby status'");
            }
        }
    }

    /** Seals or unseals the primary through whichever of its nodes responds. */
    private void seal(boolean isOnPrimary, SiteCommand.Seal seal) throws IOException, InterruptedException {
        var failure = "a shard has no leader";
        var nodes = new ArrayDeque<NodeEntry>();
        for (var begun = client.scheduler().nanoTime();
                poller.since(begun).compareTo(STEP_MAX) < 0;
                poller.sleep(POLL_PERIOD)) {
            if (nodes.isEmpty()) {
                var survey = survey();
                if (seal.loss() == null) {
                    requireNotPromoted(isOnPrimary ? survey.remote() : survey.local());
                }
                (isOnPrimary ? survey.local() : survey.remote())
                        .stream()
                                .filter(node -> node.is(status -> status.role() == SiteRole.PRIMARY))
                                .forEach(nodes::add);
            }
            try {
                if (!nodes.isEmpty() && client.call(nodes.remove().address(), SiteCommand.SEAL, seal)) {
                    return;
                }
            } catch (IOException e) {
                failure = String.valueOf(e.getMessage());
            }
        }
        throw new IOException("the primary was not " + (seal.id() == null ? "unsealed" : "sealed") + " within "
                + STEP_MAX.toSeconds() + " s: " + failure);
    }

    private void awaitSeal(List<NodeEntry> nodes, String seal) throws IOException, InterruptedException {
        var waiting = new TreeSet<>(nodes.stream().map(NodeEntry::node).toList());
        for (var node : nodes) {
            // An earlier attempt may have left it frozen.
            client.call(node.address(), SiteCommand.CANCEL, SiteCommand.Seal.of(null));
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
        if (!isOnPrimary
                && seal.isEmpty()
                && standby.stream()
                        .anyMatch(node -> node.is(status -> status.former().isPresent()))) {
            throw new IOException("the other site has replaced this one, so it is too late to cancel. " + WAY_BACK);
        }
        for (var node : standby) {
            if (node.status().isPresent()) {
                client.call(node.address(), SiteCommand.CANCEL, SiteCommand.Seal.of(seal.orElse(null)));
            } else if (!isForced) {
                throw new IOException("standby node " + node.node() + " does not respond, and may have been promoted: "
                        + node.failure() + ". If you know that it has not, add --force");
            }
        }
        seal(isOnPrimary, SiteCommand.Seal.of(null));
        progress.accept("Canceled the switchover");
        if (seal.isEmpty()) {
            progress.accept("None was running, and " + (isOnPrimary ? "this" : "the other") + " site is the primary");
        }
    }

    private static void requireNotPromoted(List<NodeEntry> standby) throws IOException {
        for (var node : standby) {
            if (node.is(status -> status.role().isPromoted())) {
                throw new IOException("node " + node.node()
                        + " of the standby has been promoted, so it is too late to cancel. " + WAY_BACK);
            }
        }
    }

    /** Returns the time before which a forced promotion would keep every confirmed write. */
    public Instant previewPromotion(Set<String> without) throws IOException {
        var survey = survey();
        var resumption = resumption(survey, without);
        var known = resumption.isPresent() ? resumption : decidedByForce(survey, without);
        warnAboutPromotion(survey, without);
        return Instant.ofEpochMilli(
                known.isPresent()
                        ? known.get().untilMillis()
                        : participants(survey, without).stream()
                                .mapToLong(node ->
                                        node.status().orElseThrow().progress().untilMillis())
                                .max()
                                .orElseThrow());
    }

    /** Makes this instance's site the primary with what it has, and returns the time before which that is everything. */
    public Instant promote(Set<String> without) throws IOException, InterruptedException {
        var survey = survey();
        warnAboutPromotion(survey, without);
        var promotion = force(survey, without);
        if (promotion.resumes().isPresent()) {
            seal(
                    true,
                    new SiteCommand.Seal(
                            null, files.state().pairing().getMostSignificantBits() + promotion.generation()));
        }
        awaitServing();
        return Instant.ofEpochMilli(promotion.untilMillis());
    }

    /** None of this prevents a promotion, because the standby may be the only copy that is left. */
    private void warnAboutPromotion(SiteSurvey survey, Set<String> without) throws IOException {
        for (var status : SiteSurvey.statusesOf(chosen(survey, without))) {
            if (!status.progress().problem().isEmpty()) {
                progress.accept("Standby node " + status.node() + ": "
                        + status.progress().problem());
            }
        }
    }

    private Promotion force(SiteSurvey survey, Set<String> without) throws IOException, InterruptedException {
        var resumption = resumption(survey, without);
        if (resumption.isEmpty()) {
            var decided = decidedByForce(survey, without);
            return decided.isPresent()
                    ? decided.get()
                    : prepare(
                            requirePromotable(participants(survey, without), SiteCommand.Check.FORCED),
                            null,
                            survey.newestGeneration());
        }
        var nodes = chosen(survey, without);
        requirePromotable(
                nodes.stream()
                        .filter(node -> node.is(status -> status.role() == SiteRole.STANDBY))
                        .toList(),
                SiteCommand.Check.FORCED);
        ask(nodes.get(0), SiteCommand.RESUME, resumption.get());
        return resumption.get();
    }

    /** Plans the return of an old primary to its own files, if none of its nodes has a copy of the new one. */
    private Optional<Promotion> resumption(SiteSurvey survey, Set<String> without) throws IOException {
        var nodes = chosen(survey, without);
        var statuses = SiteSurvey.statusesOf(nodes);
        var former =
                statuses.stream().flatMap(status -> status.former().stream()).toList();
        var canCancel = hasPrimary(nodes)
                && survey.remote().stream()
                        .allMatch(node -> node.is(status -> !status.role().isPromoted()));
        if (former.isEmpty()
                || canCancel
                || statuses.stream()
                        .anyMatch(status -> status.former().isEmpty()
                                && (status.isReady() || status.role().isPromoted()))) {
            return Optional.empty();
        }
        var newest = Collections.max(
                former, Comparator.comparingInt(FormerFiles::history).thenComparingInt(FormerFiles::successor));
        for (var node : nodes) {
            if (!node.is(status -> status.former()
                    .filter(kept -> kept.history() == newest.history())
                    .isPresent())) {
                throw new IOException("node " + node.node()
                        + (node.status().isEmpty() ? " does not respond" : " no longer has its files as a primary")
                        + ": wait for it, or leave it out with --without " + node.node());
            }
        }
        if (nodes.size() <= survey.local().size() / 2) {
            throw new IOException(
                    "this site can return to its former files only with a majority of its nodes. Otherwise, read data/"
                            + newest.directory() + " with 'quorummq backup --offline'");
        }
        progress.accept(
                "This site has no complete copy of the other, so a promotion returns it to the files that it had as the primary");
        return Optional.of(Promotion.resuming(newest, Math.max(newest.successor(), survey.newestGeneration()) + 1));
    }

    /** Works like {@link #decided}, but fails if a switchover has made this site the primary, which has lost nothing. */
    private Optional<Promotion> decidedByForce(SiteSurvey survey, Set<String> without) throws IOException {
        var decided = decided(survey, without);
        if (decided.isPresent()
                && survey.local().stream().anyMatch(node -> node.is(status -> status.role() == SiteRole.PRIMARY))) {
            if (decided.get().seal() != null) {
                throw alreadyPrimary(survey);
            }
            progress.accept("This site has already been promoted");
        }
        return decided;
    }

    /** Returns whether this site was promoted by force, and a node of the old primary may not know it. */
    public boolean mayHaveRival() {
        if (Optional.ofNullable(files.state().promotion())
                .filter(promotion -> promotion.seal() == null)
                .isEmpty()) {
            return false;
        }
        return !survey().remote().stream().allMatch(node -> node.is(status -> status.role() != SiteRole.PRIMARY));
    }

    /** Returns the promotion of this site that nothing can stop any more, if there is one. */
    private Optional<Promotion> decided(SiteSurvey survey, Set<String> without) throws IOException {
        var newest = survey.newestGeneration();
        for (var node : survey.local()) {
            if (node.is(status -> status.role().isPromoted() && status.generation() == newest)) {
                return Optional.of(node.status().map(SiteStatus::promotion).orElseThrow(() -> alreadyPrimary(survey)));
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

    private static IOException alreadyPrimary(SiteSurvey survey) {
        var isSealed = survey.local().stream().anyMatch(node -> node.is(status -> status.seal() != null));
        return new IOException("this site is the primary; run the command on a node of the standby"
                + (isSealed ? ", or unseal this site with 'quorummq standby switchover --cancel'" : ""));
    }

    private static List<NodeEntry> chosen(SiteSurvey survey, Set<String> without) throws IOException {
        var labels = survey.local().stream().map(NodeEntry::node).toList();
        if (!labels.containsAll(without) || without.containsAll(labels)) {
            throw new IOException("--without names " + String.join(", ", without) + "; allowed: some but not all of "
                    + String.join(", ", labels));
        }
        return survey.local().stream()
                .filter(node -> !without.contains(node.node()))
                .toList();
    }

    private List<NodeEntry> participants(SiteSurvey survey, Set<String> without) throws IOException {
        var nodes = chosen(survey, without);
        var unfit = nodes.stream()
                .filter(node ->
                        !node.is(status -> status.isReady() && !status.role().isPromoted()))
                .min(Comparator.comparing(node -> node.status().isPresent()));
        if (unfit.isPresent()) {
            var node = unfit.get();
            throw new IOException("standby node " + node.node()
                    + (node.status().isEmpty() ? " does not respond (" + node.failure() + ")" : " has no complete copy")
                    + ": wait for it" + (nodes.size() > 1 ? ", or leave it out with --without " + node.node() : ""));
        }
        return nodes;
    }

    /** Gives all nodes the union of what they have, and prepares them. */
    private Promotion prepare(List<NodeEntry> nodes, @Nullable String seal, int newestGeneration)
            throws IOException, InterruptedException {
        var frozen = new LinkedHashMap<NodeEntry, SiteCommand.Frozen>();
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
        var members = nodes.stream().collect(Collectors.toMap(NodeEntry::node, node -> newIds.get()));
        var promotion = new Promotion(
                Math.max(generation, newestGeneration) + 1,
                members,
                state.indexes().size(),
                union.hash(),
                state.untilMillis(),
                seal,
                Optional.empty());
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
                    "standby node " + node.node() + " cannot be promoted (" + e.getMessage() + "): repeat the command"
                            + (files.site().nodes().size() > 1 ? ", if necessary with --without " + node.node() : ""),
                    e);
        }
    }

    private void awaitServing() throws IOException, InterruptedException {
        if (!poller.until(
                START_MAX, POLL_PERIOD, () -> surveyThisSite().stream().anyMatch(SiteControl::serves))) {
            throw new IOException("this site does not serve clients after " + START_MAX.toMinutes()
                    + " minutes: see 'quorummq standby status' and the logs of its nodes. " + WAY_BACK);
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
