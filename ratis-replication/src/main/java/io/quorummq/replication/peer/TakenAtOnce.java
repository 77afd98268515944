/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import io.quorummq.core.thread.DaemonThreads;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a node take entries of the log, and calls of {@link PeerServices}, on the thread that reads them from the network: both are only
 * put into a queue there, and handing them to another thread would cost more than that. Entries may wait for a disk all the same, when
 * that queue is full or a term begins; those that follow then leave the network's thread alone for a while. All other calls between
 * nodes keep threads of their own.
 */
final class TakenAtOnce implements ServerCallExecutorSupplier {
    private static final String APPEND =
            RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName();
    private static final String CALL = PeerProtocol.CALL.getFullMethodName();

    private final Executor entries = forEntries();

    static Executor forEntries() {
        return new WhileQuick(Executors.newCachedThreadPool(new DaemonThreads("slow-entries")), System::nanoTime);
    }

    @Override
    public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
        var method = call.getMethodDescriptor().getFullMethodName();
        return method.equals(APPEND) ? entries : method.equals(CALL) ? Runnable::run : null;
    }
}
