/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import io.quorummq.control.metadata.ReplicatedFeatureLevel;
import io.quorummq.control.protocol.Empty;
import io.quorummq.replication.peer.PeerService;
import io.quorummq.replication.store.Generation;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The decisions of a standby node: whether it can take over, when it is promoted, and when it gives up its former files.
 *
 * <p>A promotion has two phases. The command line gives all nodes the same files and prepares each of them. A node then
 * decides by itself, when it sees that all are prepared or that another has decided.
 */
public final class StandbyRole {
    static final String REMOVED =
            "this standby was removed by its primary, which may still serve clients and will never step down for it: stop its nodes";

    private static final Logger LOG = LoggerFactory.getLogger(StandbyRole.class);

    private final SiteStorage files;
    private final Site site;
    private final String self;
    private final StandbyCopy copy;
    private final StartCheck start;
    private final SiteClient client;

    /** The last status of each other node of this site. */
    private final Map<String, SiteStatus> siblings = new ConcurrentHashMap<>();

    private boolean isClosed;

    public StandbyRole(SiteStorage files, StandbyCopy copy, StartCheck start, SiteClient client) {
        this.files = files;
        this.copy = copy;
        this.start = start;
        this.client = client;
        site = files.site();
        self = files.self();
    }

    /** Returns the services of the standby port, which may block. */
    public List<PeerService> services() {
        return List.of(
                SiteCommand.CHECK.handledBy(this::requirePromotable),
                SiteCommand.FREEZE.handledBy(request -> copy.frozen(this::freeze)),
                SiteCommand.CATCH_UP.handledBy(request -> copy.frozen(replica -> catchUp(replica, request.node()))),
                SiteCommand.APPLIED.handledBy(request ->
                        copy.frozen(replica -> replica.entriesAfter(request.indexes(), request.lastWrites()))),
                SiteCommand.PREPARE.handledBy(promotion -> copy.frozen(replica -> prepare(replica, promotion))),
                SiteCommand.CANCEL.handledBy(this::cancel),
                SiteCommand.RESUME.handledBy(this::resume),
                SiteCommand.REMOVE.handledBy(request -> remove()));
    }

    public SiteStatus status() {
        var state = files.state();
        var applied = copy.applied();
        var progress = problem(state, applied.progress())
                .map(applied.progress()::withProblem)
                .orElse(applied.progress());
        var generation = Math.max(
                state.generation(),
                Generation.latestOf(progress.indexes().stream().limit(1).toList())
                        .number());
        var former = former().filter(any -> state.role() == SiteRole.STANDBY
                && (!applied.isConsistent() || copy.damage().isPresent()));
        return new SiteStatus(
                site,
                self,
                state.role(),
                generation,
                state.promotion(),
                applied.seal(),
                applied.isConsistent(),
                progress,
                Optional.of(new SiteStatus.Details(
                        state.isRemoved().isPresent(), former, start.services(), copy.unverifiedCopies())));
    }

    private Optional<String> problem(SiteState state, SiteStatus.Progress progress) {
        if (state.isRemoved().isPresent()) {
            return Optional.of(REMOVED);
        }
        if (state.role() == SiteRole.STANDBY
                && siblings.values().stream()
                        .anyMatch(node -> node.role().isPromoted() && node.generation() > state.generation())) {
            return Optional.of(
                    "its site was promoted without it: add a new node in its place with 'quorummq cluster add'");
        }
        return copy.damage().or(() -> progress.problem().isEmpty() ? start.problem() : Optional.empty());
    }

    private Empty requirePromotable(SiteCommand.Check check) throws IOException, InterruptedException {
        start.refresh();
        var problem = start.problem().or(() -> copy.damage().filter(known -> check.equals(SiteCommand.Check.PLANNED)));
        if (problem.isPresent()) {
            throw new IOException(problem.get());
        }
        if (check.readsData().orElse(false)) {
            copy.verify();
        }
        return Empty.INSTANCE;
    }

    private SiteCommand.Frozen freeze(StandbyCopy.Frozen replica) {
        files.update(state -> requireStandby(state).withRole(SiteRole.STANDBY, null));
        return new SiteCommand.Frozen(status(), replica.hash());
    }

    private static SiteState requireStandby(SiteState state) {
        if (state.role().isPromoted()) {
            throw new IllegalStateException("it has already been promoted");
        }
        return state;
    }

    private SiteCommand.Frozen catchUp(StandbyCopy.Frozen replica, String node)
            throws IOException, InterruptedException {
        freeze(replica);
        var request = new SiteCommand.LogRequest(
                site.cluster(),
                self,
                ReplicatedFeatureLevel.OWN,
                copy.applied().progress().indexes(),
                replica.lastWrites());
        replica.append(client.call(Objects.requireNonNull(site.nodes().get(node), node), SiteCommand.APPLIED, request));
        return freeze(replica);
    }

    private Empty prepare(StandbyCopy.Frozen replica, Promotion promotion) throws IOException {
        if (!promotion.members().containsKey(self) || !promotion.hash().equals(replica.hash())) {
            throw new IOException("its files are not those that are being promoted; repeat the command");
        }
        replica.checkpoint();
        files.update(state -> {
            if (promotion.seal() != null && promotion.seal().equals(state.seal())) {
                throw new IllegalStateException("the switchover has been canceled; finish that with --cancel");
            }
            if (promotion.generation() <= requireStandby(state).generation()) {
                throw new IllegalStateException("the primary has begun a later generation; repeat the command");
            }
            return state.withRole(SiteRole.PREPARED, promotion);
        });
        decideIfAllArePrepared();
        return Empty.INSTANCE;
    }

    private Empty cancel(SiteCommand.Seal seal) {
        files.update(state -> requireStandby(state)
                .withRole(SiteRole.STANDBY, null)
                .withSeal(seal.id() == null ? state.seal() : seal.id()));
        copy.resume();
        return Empty.INSTANCE;
    }

    /** Is given the status of each other node, every few seconds and from several threads. */
    public void heard(SiteStatus node) {
        var decided = node.role().isPromoted() ? node.promotion() : null;
        if (!node.site().cluster().equals(site.cluster())) {
            // The indexes of a primary that has returned to its former files do not show its generation.
            if (decided != null && decided.resumes().isPresent()) {
                files.update(state -> state.role() == SiteRole.STANDBY && decided.generation() > state.generation()
                        ? state.withRole(SiteRole.STANDBY, decided).withGeneration(decided.generation())
                        : state);
            }
            return;
        }
        siblings.put(node.node(), node);
        if (decided != null && decided.members().containsKey(self) && decided.generation() > status().generation()) {
            follow(decided);
        } else if (decided == null || !tryToResume(decided)) {
            decideIfAllArePrepared();
        }
    }

    private void decideIfAllArePrepared() {
        files.update(state -> {
            var promotion = state.promotion();
            var isDecided = state.role() == SiteRole.PREPARED
                    && promotion != null
                    && promotion.members().keySet().stream()
                            .filter(label -> !label.equals(self))
                            .map(siblings::get)
                            .allMatch(node -> node != null && promotion.equals(node.promotion()));
            return isDecided ? state.promoting(Objects.requireNonNull(promotion)) : state;
        });
    }

    /** Joins a promotion that another node has decided, even if this node has taken back its preparation meanwhile. */
    private void follow(Promotion decided) {
        try {
            copy.frozen(replica -> {
                if (replica.hash().equals(decided.hash())) {
                    replica.checkpoint();
                    files.update(state -> state.promoting(decided));
                }
                return Empty.INSTANCE;
            });
        } catch (IOException e) {
            LOG.debug("Cannot join the promotion of this site", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Empty remove() {
        if (files.state().isRemoved().isEmpty()) {
            files.update(SiteState::removed);
            LOG.warn("Not following any more, because {}", REMOVED);
        }
        return Empty.INSTANCE;
    }

    private Optional<FormerFiles> former() {
        return files.state().former().filter(files::has);
    }

    private Empty resume(Promotion resumption) throws IOException {
        if (!tryToResume(resumption)) {
            throw new IOException("it no longer has the files of its time as a primary");
        }
        return Empty.INSTANCE;
    }

    private synchronized boolean tryToResume(Promotion resumption) {
        var isPossible = former().filter(kept -> resumption.returnsTo(kept.history())
                        && resumption.generation() >= files.state().generation())
                .isPresent();
        if (isPossible) {
            files.update(state -> state.role().isPromoted() ? state : state.promoting(resumption));
        }
        return isPossible;
    }

    /** Gives up the former files once a verified copy has replaced them. Must be called every few seconds, and may block for long. */
    public void releaseFormerFiles() throws IOException, InterruptedException {
        var former = files.state().former();
        if (former.isPresent() && hasVerifiedCopy()) {
            release(former.get());
        }
    }

    private boolean hasVerifiedCopy() throws IOException, InterruptedException {
        if (!copy.applied().isConsistent() || copy.damage().isPresent()) {
            return false;
        }
        copy.verify();
        return true;
    }

    /** Returns when no release is running or can begin, so that the next role has the files to itself. */
    public synchronized void close() {
        isClosed = true;
    }

    private synchronized void release(FormerFiles former) throws IOException {
        if (isClosed || files.state().role().isPromoted()) {
            return;
        }
        if (former.isContinuedBy(copy.applied().progress().indexes())) {
            files.delete(former);
            LOG.info("Deleted data/{}, because this node has a verified copy of the new primary", former.directory());
        } else if (files.has(former)) {
            RoleChange.reportKept(former);
        }
        files.update(state -> state.withFormer(null));
    }
}
