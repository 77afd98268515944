/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.site.FormerFiles;
import io.quorummq.control.site.Promotion;
import io.quorummq.control.site.Site;
import io.quorummq.control.site.SiteRole;
import io.quorummq.control.site.SiteState;
import io.quorummq.control.site.SiteStorage;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A machine of one of two sites: its disk, its faults, and its process if one is running. */
final class SimulatedSiteNode {
    final SimulatedSites sites;
    final String label;
    final Map<String, SiteData> kept = new TreeMap<>();
    Site site;
    SiteState state;

    @Nullable
    SiteData member;

    @Nullable
    SiteData copy;

    @Nullable
    SimulatedSiteProcess process;

    /** Whether it cannot start as a primary, and whether its checks can find that out. */
    boolean cannotStart;

    boolean isFaultVisible;

    SimulatedSiteNode(SimulatedSites sites, String label, Site site, SiteState state) {
        this.sites = sites;
        this.label = label;
        this.site = site;
        this.state = state;
    }

    void start() {
        if (process == null) {
            process = new SimulatedSiteProcess(this);
            process.scheduler.execute(process::start);
        }
    }

    /** Ends the process, which its supervisor starts again later. */
    void restartAfter(Duration time) {
        if (process != null) {
            process.scheduler.end();
            process = null;
            sites.loop.after(time, this::start);
        }
    }

    boolean isAt(SimulatedSiteNode other) {
        return site.cluster().equals(other.site.cluster());
    }

    boolean runsAsPrimary() {
        return process != null && process.isPrimary && state.role() == SiteRole.PRIMARY;
    }

    boolean isUnpaired() {
        return state.role() == SiteRole.PRIMARY && member != null && member.log.contains(SiteData.UNPAIR);
    }

    Stream<SiteData> data() {
        return Stream.concat(Stream.of(member, copy).filter(Objects::nonNull), kept.values().stream());
    }

    void putCopyAside() {
        if (copy != null) {
            kept.put("copy " + sites.loop.newId(), copy);
        }
        copy = null;
    }

    /** Returns the files as a process uses them, which can crash before each change. */
    SiteStorage filesOf(SimulatedScheduler user) {
        return new Storage(user);
    }

    @Override
    public String toString() {
        return label + " (" + state.role() + " " + state.generation() + ")";
    }

    private final class Storage implements SiteStorage {
        private final SimulatedScheduler user;

        Storage(SimulatedScheduler user) {
            this.user = user;
        }

        private void change(String what, Runnable change) {
            if (!user.step()) {
                throw new CancellationException("the process has ended");
            }
            change.run();
            sites.loop.trace(SimulatedSiteNode.this + ": " + what);
            sites.loop.reached(what);
            sites.checker.changed(state);
        }

        @Override
        public Site site() {
            return site;
        }

        @Override
        public String self() {
            return label;
        }

        @Override
        public SiteState state() {
            return state;
        }

        @Override
        public SiteState update(UnaryOperator<SiteState> change) {
            var next = change.apply(state);
            if (!next.equals(state)) {
                change("state written", () -> state = JsonCodec.parse(JsonCodec.bytes(next), SiteState.class));
            }
            return next;
        }

        @Override
        public void promote(Promotion promotion) {
            var promoted = copy;
            if (promoted != null) {
                change(
                        (promotion.seal() == null ? "promotion" : "switchover")
                                + (promoted.isDamaged ? " of a damaged copy" : ""),
                        () -> {
                            var log = SiteData.with(promoted.log, SiteData.UNSEAL);
                            member = new SiteData(sites.clusterOf(promotion, log), log);
                            member.isDamaged = promoted.isDamaged;
                            copy = null;
                            site = SimulatedSites.siteOf(
                                    site.cluster(), promotion.members().keySet());
                        });
            }
        }

        @Override
        public void setAside(FormerFiles files) {
            change("files set aside", () -> {
                if (member != null) {
                    kept.put(files.directory(), member);
                }
                member = null;
            });
        }

        @Override
        public boolean has(FormerFiles files) {
            return kept.containsKey(files.directory());
        }

        @Override
        public void takeBack(FormerFiles files) {
            if (has(files)) {
                change("files taken back", () -> {
                    putCopyAside();
                    member = kept.remove(files.directory());
                });
            }
        }

        @Override
        public void delete(FormerFiles files) {
            change("former files deleted", () -> kept.remove(files.directory()));
        }
    }
}
