/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.site.SiteRole;
import io.quorummq.control.site.SiteStatus;
import io.quorummq.control.site.StandbyCopy;
import io.quorummq.replication.store.Generation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A standby's copy, which takes a while to be made, follows late, and finds its damage late. */
final class SimulatedCopy implements StandbyCopy, StandbyCopy.Frozen {
    private final SimulatedSiteNode node;
    private final EventLoop loop;
    private boolean isDamageKnown;
    private boolean isBusy;
    private long frozenUntil;

    SimulatedCopy(SimulatedSiteNode node) {
        this.node = node;
        loop = node.sites.loop;
    }

    void follow() {
        if (node.state.role() != SiteRole.STANDBY || loop.now() < frozenUntil || loop.chance(0.3)) {
            return;
        }
        isDamageKnown |= node.copy != null && node.copy.isDamaged && loop.chance(0.1);
        node.sites.sourceOf(node).ifPresent(source -> {
            if ((node.copy == null || node.copy.cluster.generation < source.generation) && loop.chance(0.3)) {
                node.putCopyAside();
                node.copy = new SiteData(source, source.log);
            }
            if (node.copy != null && node.copy.cluster == source) {
                node.copy.log = source.log;
                node.copy.untilMillis = loop.instant().toEpochMilli();
            }
        });
    }

    @Override
    public List<String> unverifiedCopies() {
        return List.of();
    }

    @Override
    public Applied applied() {
        var copy = node.copy;
        return copy == null
                ? new Applied(SiteStatus.Progress.NONE, false, null)
                : new Applied(
                        new SiteStatus.Progress(List.of(copy.index()), copy.untilMillis, 0, ""),
                        true,
                        SiteData.sealOf(copy.log));
    }

    @Override
    public Optional<String> damage() {
        return isDamageKnown ? Optional.of("a block is damaged") : Optional.empty();
    }

    @Override
    public void verify() throws IOException {
        isDamageKnown = complete().isDamaged;
        if (isDamageKnown) {
            loop.reached("failed verification");
            throw new IOException("a block is damaged");
        }
    }

    private SiteData complete() throws IOException {
        return Optional.ofNullable(node.copy).orElseThrow(() -> new IOException("it has no complete copy yet"));
    }

    @Override
    public <T> T frozen(Action<T> action) throws IOException, InterruptedException {
        complete();
        if (isBusy) {
            throw new IOException("timed out waiting for another request");
        }
        frozenUntil = loop.now() + Duration.ofSeconds(10).toNanos();
        isBusy = true;
        try {
            return action.perform(this);
        } finally {
            isBusy = false;
        }
    }

    @Override
    public void resume() {
        frozenUntil = 0;
    }

    @Override
    public String hash() {
        return node.copy.index() + "/" + node.copy.log.hashCode();
    }

    @Override
    public List<Long> lastWrites() {
        return List.of();
    }

    @Override
    public byte[] entriesAfter(List<Long> indexes, List<Long> lastWrites) throws IOException {
        if (Generation.latestOf(indexes).number() != complete().cluster.generation) {
            throw new IOException("it is too far behind to catch up");
        }
        return ByteBuffer.allocate(12)
                .putInt(complete().log.size())
                .putLong(complete().untilMillis)
                .array();
    }

    @Override
    public void append(byte[] entries) throws IOException {
        var in = ByteBuffer.wrap(entries);
        var copy = complete();
        copy.log = copy.cluster.log.subList(0, Math.max(copy.log.size(), in.getInt()));
        copy.untilMillis = Math.max(copy.untilMillis, in.getLong());
    }

    @Override
    public void checkpoint() {}
}
