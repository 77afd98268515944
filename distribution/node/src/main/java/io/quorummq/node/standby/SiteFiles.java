/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.site.FormerFiles;
import io.quorummq.control.site.Promotion;
import io.quorummq.control.site.Site;
import io.quorummq.control.site.SiteClient;
import io.quorummq.control.site.SiteControl;
import io.quorummq.control.site.SiteRole;
import io.quorummq.control.site.SiteState;
import io.quorummq.control.site.SiteStorage;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.DurableFile;
import io.quorummq.core.file.FileTrees;
import io.quorummq.core.file.OwnerOnlyFiles;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.core.thread.SystemScheduler;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.GrpcPeerClient;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The directory {@code data/standby} of a node whose site is paired: its {@link SiteState}, the certificate for the
 * other nodes, and on a standby its copy of the shards. The caller must hold the lock of the instance to change them.
 */
public final class SiteFiles implements SiteStorage {
    private static final String REMOVED = "standby-removed";

    private final InstanceDirectory home;
    private final Path directory;
    private final DurableFile file;
    private volatile Optional<SiteState> state;

    /** Reads the state, if there is one. */
    public SiteFiles(InstanceDirectory home) {
        this(home, "standby");
    }

    private SiteFiles(InstanceDirectory home, String name) {
        this.home = home;
        directory = home.data().resolve(name);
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

    @Override
    public SiteState state() {
        return state.orElseThrow(() -> new ConfigurationException("the cluster of " + home.directory()
                + " has no standby site; create one with 'quorummq standby create'"));
    }

    @Override
    public synchronized SiteState update(UnaryOperator<SiteState> change) {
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
        if (removed()
                .find()
                .filter(ended -> ended.pairing().equals(pairing.id()))
                .isPresent()) {
            removed().deleteAll();
        }
        var other = pairing.partnerOf(cluster().clusterId()).orElseThrow();
        file.delete();
        OwnerOnlyFiles.createDirectory(tls().directory());
        new DurableFile(tls().directory().resolve(TlsFiles.AUTHORITY)).write(pairing.authority());
        new DurableFile(tls().directory().resolve(TlsFiles.CERTIFICATE)).write(pairing.certificate());
        new DurableFile(tls().directory().resolve(TlsFiles.KEY)).write(pairing.key());
        write(SiteState.of(pairing.id(), other, role, generation));
        SyncedFiles.syncDirectory(home.data());
    }

    /** Makes a primary end its pairing, whose files replace the {@linkplain #removed removed} ones. */
    synchronized void leave(Instant now) throws IOException {
        FileTrees.delete(home.data().resolve(REMOVED));
        Files.setLastModifiedTime(file.path(), FileTime.from(now));
        Files.move(directory, home.data().resolve(REMOVED));
        state = Optional.empty();
        SyncedFiles.syncDirectory(home.data());
    }

    /** Returns the files of the last pairing that this node has ended, which have no state once the standby knows. */
    SiteFiles removed() {
        return new SiteFiles(home, REMOVED);
    }

    Instant changedAt() throws IOException {
        return Files.getLastModifiedTime(file.path()).toInstant();
    }

    void deleteAll() throws IOException {
        file.delete();
        FileTrees.delete(directory);
    }

    /** Records the peer endpoint that the node runs with, because that of a single node can differ from the configured one. */
    public void announce(NodeAddress own) {
        if (!endpoint().read().equals(Optional.of(own.toString()))) {
            endpoint().write(own.toString());
        }
    }

    private DurableFile endpoint() {
        return new DurableFile(directory.resolve("endpoint"));
    }

    @Override
    public Site site() {
        var cluster = cluster();
        return Site.of(cluster, endpoint().read().map(NodeAddress::of).orElse(cluster.own()));
    }

    @Override
    public String self() {
        return cluster().self();
    }

    @Override
    public void promote(Promotion promotion) throws IOException {
        new RoleFiles(home).promote(promotion);
    }

    @Override
    public void setAside(FormerFiles files) throws IOException {
        new RoleFiles(home).setAside(files);
    }

    @Override
    public boolean has(FormerFiles files) {
        return Files.exists(new RoleFiles(home).directoryOf(files).data());
    }

    @Override
    public void takeBack(FormerFiles files) throws IOException {
        new RoleFiles(home).takeBack(files);
    }

    @Override
    public void delete(FormerFiles files) throws IOException {
        new RoleFiles(home).delete(files);
    }

    /** Connects with the certificate of the pairing. */
    public SiteClient connect(Executor threads) {
        var calls = GrpcPeerClient.forCommandLine(state().pairing(), tls()).expectingName(SitePairing.CERTIFICATE_NAME);
        return new SiteClient(calls, new SystemScheduler(threads), calls::close);
    }

    /** Returns the controls of the {@code standby} commands, which the caller closes. */
    public SiteControl control(Consumer<String> progress, InstantSource wall) {
        return new SiteControl(this, connect(Runnable::run), progress, wall, UUID::randomUUID);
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
