/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.protocol.Empty;
import io.quorummq.control.site.RemovalNotice;
import io.quorummq.control.site.RoleChange;
import io.quorummq.control.site.SiteClient;
import io.quorummq.control.site.SiteCommand;
import io.quorummq.control.site.SiteRole;
import io.quorummq.control.site.SiteStatus;
import io.quorummq.control.site.SiteStorage;
import io.quorummq.control.site.StandbyRole;
import io.quorummq.control.site.StartCheck;
import io.quorummq.control.site.StatusExchange;
import io.quorummq.replication.peer.PeerService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One run of a node in one role: the real decisions of a site, around a model of its cluster or its copy. */
final class SimulatedSiteProcess implements StartCheck {
    final SimulatedScheduler scheduler;
    final List<PeerService> services = new ArrayList<>();
    boolean isPrimary;
    private final SimulatedSiteNode node;
    private final SimulatedSites sites;
    private final SiteStorage files;
    private final SiteClient client;
    private @Nullable RemovalNotice notice;

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    SimulatedSiteProcess(SimulatedSiteNode node) {
        this.node = node;
        sites = node.sites;
        scheduler = new SimulatedScheduler(sites.loop);
        files = node.filesOf(scheduler);
        client = sites.clientOf(node, scheduler);
    }

    void start() {
        run(() -> {
            if (!node.isUnpaired() && RoleChange.settle(files, client)) {
                startStandby();
            } else if (node.cannotStart && scheduler.isAlive()) {
                sites.loop.reached("failed start");
                node.restartAfter(sites.loop.millis(1000, 4000));
            } else {
                startPrimary();
            }
        });
    }

    private void run(Task task) {
        try {
            task.run();
        } catch (IOException | InterruptedException e) {
            sites.loop.trace(node + ": " + e.getMessage());
        } catch (RuntimeException e) {
            if (scheduler.isAlive()) {
                throw e;
            }
        }
    }

    private void repeat(Task task) {
        scheduler.schedule(StatusExchange.TICK, () -> {
            repeat(task);
            if (node.state.role().isPromoted() == isPrimary) {
                run(task);
            } else {
                node.restartAfter(sites.loop.millis(0, 500));
            }
        });
    }

    private void startStandby() {
        var copy = new SimulatedCopy(node);
        var role = new StandbyRole(files, copy, this, client);
        var exchange = new StatusExchange(files, role::status, role::heard, client);
        services.addAll(role.services());
        services.add(exchange.service());
        repeat(() -> {
            copy.follow();
            exchange.callQuietNodes();
            if (sites.loop.chance(0.3)) {
                role.releaseFormerFiles();
            }
        });
    }

    private void startPrimary() {
        isPrimary = true;
        var exchange = new StatusExchange(
                files,
                this::status,
                other -> {
                    recordSeal();
                    files.update(state -> state.afterHearing(other));
                },
                client);
        services.add(exchange.service());
        services.add(SiteCommand.RESUME.handledBy(resumption -> {
            files.update(state -> state.resumed(resumption));
            return Empty.INSTANCE;
        }));
        services.add(SiteCommand.SEAL.handledBy(seal -> sites.seal(node, seal.id())));
        repeat(() -> {
            if (node.isUnpaired()) {
                services.clear();
                notice = notice == null ? new RemovalNotice(node.state.other(), client) : notice;
                notice.deliver();
            } else {
                recordSeal();
                exchange.callQuietNodes();
            }
        });
    }

    private void recordSeal() {
        files.update(
                state -> state.role() == SiteRole.PRIMARY ? state.withSeal(SiteData.sealOf(node.member.log)) : state);
    }

    private SiteStatus status() {
        var state = node.state;
        return new SiteStatus(
                node.site,
                node.label,
                state.role(),
                state.generation(),
                state.promotion(),
                state.seal(),
                sites.serves(node),
                SiteStatus.Progress.NONE,
                Optional.of(new SiteStatus.Details(
                        false, state.sealedFiles(0, node.member.cluster.sealedMillis), List.of(), List.of())));
    }

    @Override
    public void refresh() {}

    @Override
    public Optional<String> problem() {
        return node.cannotStart && node.isFaultVisible ? Optional.of("its port is in use") : Optional.empty();
    }

    @Override
    public List<String> services() {
        return List.of();
    }
}
