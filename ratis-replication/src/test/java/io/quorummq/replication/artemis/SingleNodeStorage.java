/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import io.quorummq.core.artemis.storage.Storage;
import io.quorummq.replication.FreePort;
import io.quorummq.replication.consensus.LocalNodeContext;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.consensus.RaftSettings;
import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.leadership.Leadership;
import io.quorummq.replication.leadership.LeadershipHandler;
import io.quorummq.replication.peer.NotSentException;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.replication.peer.PeerServiceRegistry;
import io.quorummq.replication.snapshot.DiskSpace;
import io.quorummq.replication.state.StoreState;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.time.ClusterClock;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.core.io.SequentialFileFactory;
import org.apache.activemq.artemis.core.paging.PagingStoreFactory;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.NodeManager;
import org.jspecify.annotations.Nullable;

/**
 * A storage backed by a single-node Raft group in the engine's data directory. The engine's own tests are run a second
 * time on top of it.
 */
public final class SingleNodeStorage implements Storage, AutoCloseable {
    private static final ShardId SHARD = new ShardId("0", new UUID(0x6a2c_91d4_55e7_4b03L, 0x8f11_2d3e_4a5b_6c7dL));

    private @Nullable RaftMember member;
    private @Nullable Storage opened;

    @Override
    public StorageManager storageManager(Engine engine) {
        return opened(engine).storageManager(engine);
    }

    @Override
    public PagingStoreFactory pagingStoreFactory(Engine engine) {
        return opened(engine).pagingStoreFactory(engine);
    }

    @Override
    public SequentialFileFactory traceFiles(Engine engine) {
        return opened(engine).traceFiles(engine);
    }

    @Override
    public NodeManager nodeManager(Engine engine, File directory) {
        return opened(engine).nodeManager(engine, directory);
    }

    private Storage opened(Engine engine) {
        var known = opened;
        if (known == null) {
            var configuration = engine.server().getConfiguration();
            known = open(configuration.getJournalLocation().getParentFile().toPath());
            opened = known;
        }
        return known;
    }

    private Storage open(Path data) {
        try {
            var identity = data.resolve("member");
            var isNew = Files.notExists(identity);
            if (isNew) {
                Files.createDirectories(data);
                Files.writeString(identity, UUID.randomUUID().toString());
            }
            var self = new Member(UUID.fromString(Files.readString(identity)), "n1", "127.0.0.1", FreePort.next());
            var state = new StoreState("0", new LocalDisk(data.resolve("files")), StoreSettings.DEFAULT);
            var handler = new Handler();
            var host = new LocalNodeContext(
                    self,
                    data,
                    new DiskSpace(() -> Long.MAX_VALUE, 0),
                    RaftSettings.defaults().withElectionTimeouts(Duration.ofMillis(50), Duration.ofMillis(100)),
                    new PeerPort(new PeerServiceRegistry(SHARD.groupId(), ForkJoinPool.commonPool()), null),
                    (other, service, request, limit) -> CompletableFuture.failedFuture(
                            new NotSentException("nobody else is there", new IOException("alone"))),
                    System::nanoTime,
                    (code, reason, cause) -> {
                        throw new IllegalStateException(code + " " + reason, cause);
                    });
            var raft = new RaftMember(
                    host,
                    SHARD,
                    List.of(self),
                    state,
                    new ClusterClock(InstantSource.system(), System::nanoTime),
                    handler);
            member = raft;
            raft.open(isNew ? RaftMember.StartupMode.FIRST_START : RaftMember.StartupMode.RESTART);
            var leadership = handler.begun.orTimeout(30, TimeUnit.SECONDS).join();
            return new ReplicatedStorage(new LeaderFiles(leadership, state.store()), SHARD.groupId(), data, 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        if (member != null) {
            member.close();
        }
    }

    private static final class Handler implements LeadershipHandler {
        final CompletableFuture<Leadership> begun = new CompletableFuture<>();

        @Override
        public void becomeLeader(Leadership leadership) {
            begun.complete(leadership);
        }

        @Override
        public void prepareToStepDown(Leadership leadership) {}

        @Override
        public void loseLeadership(Leadership leadership) {}
    }
}
