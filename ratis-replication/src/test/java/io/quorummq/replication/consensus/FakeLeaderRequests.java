/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.identity.Member;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.util.ProtoUtils;

/** Helpers for tests that send Raft requests to a follower's port while posing as its leader. */
final class FakeLeaderRequests {
    private FakeLeaderRequests() {}

    static ManagedChannel channelTo(TestCluster.Node follower) {
        return NettyChannelBuilder.forAddress(follower.member.host(), follower.member.port())
                .usePlaintext()
                .build();
    }

    /** Returns the header with which every request begins. */
    static RaftRpcRequestProto.Builder header(TestCluster.Node leader, TestCluster.Node follower) {
        return header(leader.member, follower);
    }

    static RaftRpcRequestProto.Builder header(Member sender, TestCluster.Node follower) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RaftPeerConverter.peerId(sender.id()).toByteString())
                .setReplyId(RaftPeerConverter.peerId(follower.member.id()).toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(RaftGroupId.valueOf(follower.shard.groupId())));
    }
}
