/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;

/**
 * A Raft server whose acknowledgement of entries waits until they are on its disk. Ratis 3.3.0 forgets to wait for entries that a
 * leader sends once more, and for new ones in the place of others that were cut off: a majority's loss of power could take what a
 * client was told is safe.
 */
final class FlushedAnswers {
    private static final String APPEND = "appendEntriesAsync";
    private static final Executor SOON = CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS);

    private final RaftServer server;

    private FlushedAnswers(RaftServer server) {
        this.server = server;
    }

    /** The server that the port between nodes is to talk to. */
    static RaftServer of(RaftServer server) {
        var answers = new FlushedAnswers(server);
        return (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(),
                new Class<?>[] {RaftServer.class},
                (proxy, method, arguments) -> answers.call(method, arguments));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the caller gets it, as an object
    private Object call(Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals(APPEND)) {
            var request = (AppendEntriesRequestProto) arguments[0];
            return append(request).thenCompose(reply -> whenFlushed(request, reply));
        }
        try {
            return method.invoke(server, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    /** Ratis takes entries from one thread at a time, and those of a connection that was given up may still be coming. */
    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() == 0) {
            return server.appendEntriesAsync(request);
        }
        synchronized (this) {
            return server.appendEntriesAsync(request);
        }
    }

    private CompletableFuture<AppendEntriesReplyProto> whenFlushed(
            AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        if (reply.getIsHearbeat() || reply.getResult() != AppendResult.SUCCESS) {
            return CompletableFuture.completedFuture(reply);
        }
        try {
            var division = server.getDivision(
                    ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()));
            var log = division.getRaftLog();
            if (log.getFlushIndex() >= reply.getMatchIndex()) {
                return CompletableFuture.completedFuture(reply);
            }
            if (!division.getInfo().isAlive() || log.getNextIndex() <= reply.getMatchIndex()) {
                return CompletableFuture.failedFuture(
                        new IOException("entry " + reply.getMatchIndex() + " is not in the log any more"));
            }
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        return CompletableFuture.supplyAsync(() -> reply, SOON).thenCompose(again -> whenFlushed(request, again));
    }
}
