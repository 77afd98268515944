/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import io.quorummq.core.thread.Threads;
import java.util.concurrent.Executor;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Selects the executor for incoming gRPC calls, so that Raft log entries and calls to {@link PeerServiceRegistry} are accepted
 * on the network thread that reads them. Both are only enqueued there, which is cheaper than a handoff to another
 * thread. Entries may still have to wait for the disk when that queue is full or a term begins; the following entries
 * are then handled off the network thread for a while. All other calls between nodes run on separate threads.
 */
final class InlineCallExecutorSupplier implements ServerCallExecutorSupplier {
    private static final String APPEND =
            RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName();

    private final Executor entries = forEntries();

    static Executor forEntries() {
        return new AdaptiveDirectExecutor(Threads.cached("slow-entries"), System::nanoTime);
    }

    @Override
    public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
        var method = call.getMethodDescriptor();
        if (PeerProtocol.SERVICE.equals(method.getServiceName())) {
            return Runnable::run;
        }
        return method.getFullMethodName().equals(APPEND) ? entries : null;
    }
}
