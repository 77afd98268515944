/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.site.SiteRole;
import io.quorummq.control.site.SiteState;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.DurableFile;
import io.quorummq.core.file.FileTrees;
import io.quorummq.core.file.OwnerOnlyFiles;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The directory {@code data/standby} of a node whose site is paired: its {@link SiteState}, the certificate for the
 * other nodes, and on a standby its copy of the shards. The caller must hold the lock of the instance to change them.
 */
public final class SiteFiles {
    private final InstanceDirectory home;
    private final Path directory;
    private final DurableFile file;
    private volatile Optional<SiteState> state;

    /** Reads the state, if there is one. */
    public SiteFiles(InstanceDirectory home) {
        this.home = home;
        directory = home.data().resolve("standby");
        file = new DurableFile(directory.resolve("site.json"));
        try {
            state = file.read().map(text -> JsonCodec.parse(text, SiteState.class));
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(file + " is damaged or was written by a newer version of QuorumMQ", e);
        }
    }

    InstanceDirectory home() {
        return home;
    }

    /** Returns the node's role, or empty if its cluster has no other site. */
    public Optional<SiteRole> role() {
        return state.map(SiteState::role);
    }

    Optional<SiteState> find() {
        return state;
    }

    SiteState state() {
        return state.orElseThrow(() -> new ConfigurationException("the cluster of " + home.directory()
                + " has no standby site; create one with 'quorummq standby create'"));
    }

    /** Changes the state durably, and returns the new one. */
    synchronized SiteState update(UnaryOperator<SiteState> change) {
        var next = change.apply(state());
        if (!next.equals(state())) {
            write(next);
        }
        return next;
    }

    private void write(SiteState next) {
        file.write(JsonCodec.text(next) + "\n");
        state = Optional.of(next);
    }

    /** Makes this node a part of a pairing, in place of any earlier one. */
    public synchronized void join(SitePairing pairing, SiteRole role, int generation) throws IOException {
        var other = pairing.partnerOf(cluster().clusterId()).orElseThrow();
        file.delete();
        OwnerOnlyFiles.createDirectory(tls().directory());
        new DurableFile(tls().directory().resolve(TlsFiles.AUTHORITY)).write(pairing.authority());
        new DurableFile(tls().directory().resolve(TlsFiles.CERTIFICATE)).write(pairing.certificate());
        new DurableFile(tls().directory().resolve(TlsFiles.KEY)).write(pairing.key());
        write(new SiteState(pairing.id(), other, role, generation, null, null));
        SyncedFiles.syncDirectory(home.data());
    }

    /** Makes a primary forget its pairing. */
    synchronized void leave() throws IOException {
        file.delete();
        state = Optional.empty();
        FileTrees.delete(directory);
    }

    /** Reads {@code etc/cluster.properties}, which follows the members while the node is a primary. */
    ClusterConfiguration cluster() {
        return ClusterConfiguration.read(home.cluster());
    }

    TlsFiles tls() {
        return new TlsFiles(directory.resolve("tls"));
    }

    Path replica() {
        return home.standbyReplica();
    }
}
