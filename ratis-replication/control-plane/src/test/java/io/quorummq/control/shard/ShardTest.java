/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.control.simulation.MemoryDisk;
import io.quorummq.core.thread.SystemScheduler;
import io.quorummq.replication.consensus.GroupMember;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.leadership.LeaderLog;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.replication.peer.PeerServiceRegistry;
import io.quorummq.replication.store.StoreSettings;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ShardTest {
    private final UUID cluster = UUID.randomUUID();
    private final SystemScheduler scheduler = new SystemScheduler(Runnable::run);
    private final CompletableFuture<Optional<GroupMember>> seenByEngine = new CompletableFuture<>();
    private final Shard shard = new Shard(
            new ReplicaSpec(
                    0,
                    cluster,
                    fake(
                            DataDirectory.class,
                            (self, method, arguments) ->
                                    method.getName().equals("disk") ? new MemoryDisk() : Path.of("data")),
                    StoreSettings.DEFAULT,
                    new NodeAddress("n1", 7400),
                    new PeerPort(new PeerServiceRegistry(cluster, scheduler), null),
                    Duration.ofSeconds(1)),
            InstantSource.system(),
            files -> prepareEngine(),
            () -> true,
            command -> Optional.empty(),
            fake(PeerClient.class, (self, method, arguments) -> null),
            scheduler);

    @Test
    void leaderThatIsElectedWhileItsMemberOpensFindsThatMember() throws Exception {
        var activation = new Thread(new FutureTask<>(this::activate));
        var member = fake(GroupMember.class, (self, method, arguments) -> {
            if (method.getName().equals("open")) {
                shard.state().recover(-1);
                activation.start();
                await().until(() -> seenByEngine.isDone() || activation.getState() == Thread.State.TIMED_WAITING);
            }
            return CompletableFuture.completedFuture(null);
        });
        shard.createReplica(1 << 20);

        try (shard) {
            shard.open(() -> member, RaftMember.StartupMode.RESTART);

            assertThat(seenByEngine.get().isPresent()).isTrue();
        } finally {
            shard.state().close();
        }
    }

    private @Nullable Void activate() throws Exception {
        shard.leaderBroker().activate(fake(LeaderLog.class, (self, method, arguments) -> 1L));
        return null;
    }

    private ShardEngine prepareEngine() {
        seenByEngine.complete(shard.member());
        return fake(ShardEngine.class, (self, method, arguments) -> null);
    }

    private static <T> T fake(Class<T> type, InvocationHandler calls) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }
}
