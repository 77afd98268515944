/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects Raft messages that are addressed to another member. Ratis checks only the group. A node that returned under a
 * new UUID would otherwise accept entries meant for its lost predecessor at the same endpoint, and its responses would
 * count as the predecessor's votes.
 *
 * <p>It also rejects the services that Ratis offers to its own clients and administrators. Nodes do not use them, and
 * they would let any caller change the log or delete the group without knowing the cluster ID.
 */
final class RecipientCheckInterceptor implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(RecipientCheckInterceptor.class);

    private static final Set<String> SERVICES =
            Set.of(PeerProtocol.SERVICE, RaftServerProtocolServiceGrpc.SERVICE_NAME);

    private final String self;

    RecipientCheckInterceptor(UUID self) {
        this.self = self.toString();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!SERVICES.contains(call.getMethodDescriptor().getServiceName())) {
            call.close(
                    Status.UNIMPLEMENTED.withDescription("this port serves only the nodes of its cluster"),
                    new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean turnedAway;

            @Override
            public void onMessage(Q message) {
                if (turnedAway) {
                    return;
                }
                var addressee = rpc(message).map(rpc -> rpc.getReplyId().toStringUtf8());
                if (addressee.isEmpty() || addressee.get().equals(self)) {
                    super.onMessage(message);
                    return;
                }
                turnedAway = true;
                LOG.debug("Rejected a Raft message for member {} that arrived at member {}", addressee.get(), self);
                call.close(Status.UNAVAILABLE.withDescription("this is not member " + addressee.get()), new Metadata());
                super.onCancel();
            }

            @Override
            public void onHalfClose() {
                if (!turnedAway) {
                    super.onHalfClose();
                }
            }
        };
    }

    /** Returns the header with the sender and the recipient, for each type of message between Raft servers. */
    private static Optional<RaftRpcRequestProto> rpc(Object message) {
        if (message instanceof AppendEntriesRequestProto append) {
            return Optional.of(append.getServerRequest());
        }
        if (message instanceof RequestVoteRequestProto vote) {
            return Optional.of(vote.getServerRequest());
        }
        if (message instanceof InstallSnapshotRequestProto install) {
            return Optional.of(install.getServerRequest());
        }
        if (message instanceof StartLeaderElectionRequestProto start) {
            return Optional.of(start.getServerRequest());
        }
        if (message instanceof ReadIndexRequestProto read) {
            return Optional.of(read.getServerRequest());
        }
        return Optional.empty();
    }
}
