/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis.defect;

import static io.quorummq.replication.ratis.defect.PlainServer.GROUP;
import static io.quorummq.replication.ratis.defect.PlainServer.PATIENCE;
import static io.quorummq.replication.ratis.defect.PlainServer.configuration;
import static io.quorummq.replication.ratis.defect.PlainServer.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reproduces the defects of Ratis in bringing a member up to date. {@code PacedGrpc} and the snapshot transfer work
 * around them.
 */
@Timeout(60)
@LongGroup.Replication
final class CatchUpDefectsTest {
    private static final String NOTICE_ARRIVES = "RaftServerImpl.installSnapshot";

    @TempDir
    private Path directory;

    /** {@code SegmentedRaftLog.loadLogSegments} purges the log, but that keeps the open segment. Fix: delete it too. */
    @Test
    void logThatEndsBeforeSnapshotRejectsLaterEntries() throws IOException {
        try (var follower = new PlainServer(directory, "self")) {
            follower.start();
            follower.append(1, null, entry(1, 0)).join();
            follower.snapshot = new FileListSnapshotInfo(List.of(), 1, 10);
            follower.start();

            assertThatThrownBy(
                            () -> follower.append(1, entry(1, 10), entry(1, 11)).join())
                    .hasStackTraceContaining("gap");
        }
    }

    /**
     * {@code SnapshotInstallationHandler.notifyStateMachineToInstallSnapshot} keeps the index of the previous leader's
     * notice, and asserts that it is not higher. Fix: cancel the pending transfer when the leader changes.
     */
    @Test
    void pendingTransferBlocksLeaderWithLongerLog() throws IOException {
        try (var follower = new PlainServer(directory, "self")) {
            follower.start();
            follower.notice(1, 10, configuration(1, 0, "c"));

            assertThat(follower.append(2, null, entry(1, 0)).join().getResult()).isEqualTo(AppendResult.INCONSISTENCY);
            assertThatThrownBy(() -> follower.notice(2, 5, configuration(1, 0, "c")))
                    .hasStackTraceContaining("is not eligible");
        }
    }

    /**
     * {@code GrpcLogAppender.getWaitTimeMs} does not pause between notices. Fix: repeat a notice only at the heartbeat
     * interval. A heartbeat is due only every five minutes here, so the responses alone cause the notices.
     */
    @Test
    void followerThatNeedsSnapshotIsNotifiedWithoutPause() throws IOException {
        var notices = new AtomicInteger();
        CodeInjectionForTesting.put(
                NOTICE_ARRIVES,
                (local, remote, arguments) -> local.toString().equals("behind") && notices.incrementAndGet() > 0);
        try (var leader = new PlainServer(directory, "self");
                var follower = new PlainServer(directory, "behind")) {
            follower.snapshot = new FileListSnapshotInfo(List.of(), 1, 5);
            follower.startWith(List.of(leader.self()));
            leader.snapshot = new FileListSnapshotInfo(List.of(), 1, 10);
            leader.startWith(List.of(follower.self()));
            leader.append(1, entry(1, 10), entry(1, 11), entry(1, 12)).join();
            leader.snapshot = new FileListSnapshotInfo(List.of(), 1, 11);

            leader.campaignAtStart();
            leader.startWith(List.of(follower.self()));

            await().atMost(PATIENCE).until(() -> notices.get() > 20);
            assertThat(follower.log().getLastEntryTermIndex()).isNull();
        } finally {
            CodeInjectionForTesting.remove(NOTICE_ARRIVES);
        }
    }

    /**
     * {@code LeaderStateImpl.EventProcessor.run} calls {@code checkStaging} only if the new member responds, or if no
     * event arrives for an election timeout. Fix: also call it after the staging timeout. The election timeout is very
     * long here, so this would miss a fix that checks at that interval.
     */
    @Test
    void committingLeaderNeverAbandonsSilentNewMember() throws IOException {
        try (var leader = new PlainServer(directory, "self");
                var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            RaftServerConfigKeys.setStagingTimeout(leader.properties, TimeDuration.valueOf(50, TimeUnit.MILLISECONDS));
            leader.campaignAtStart();
            leader.startWith(List.of());
            await().atMost(PATIENCE).until(() -> leader.division().getInfo().isLeaderReady());
            var added = RaftPeer.newBuilder()
                    .setId("c")
                    .setAddress("127.0.0.1:" + silent.getLocalPort())
                    .build();

            var admission = leader.server()
                    .setConfigurationAsync(new SetConfigurationRequest(
                            ClientId.randomId(), leader.self().getId(), GROUP, 1, List.of(leader.self(), added)));

            await().atMost(PATIENCE)
                    .during(Duration.ofMillis(500))
                    .until(() -> commitsEntry(leader) && !admission.isDone());
        }
    }

    private static boolean commitsEntry(PlainServer leader) throws IOException {
        var request = RaftClientRequest.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(leader.self().getId())
                .setGroupId(GROUP)
                .setMessage(Message.valueOf("entry"))
                .setType(RaftClientRequest.writeRequestType());
        return leader.server().submitClientRequest(request.build()).isSuccess();
    }
}
