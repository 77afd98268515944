/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.leadership.LeaderFiles;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores console sessions in a replicated file, so that logins and logouts take effect on every node. If no leader
 * accepts a session, it is kept locally on this node, because operators need the console most when the cluster has lost
 * its quorum.
 */
public final class ReplicatedSessionStore implements SessionStore {
    public static final String BEGIN = "session-begin";
    public static final String FIND = "session-find";
    public static final String END = "session-end";

    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedSessionStore.class);
    private static final String SESSION = "session";
    private static final long ANSWER_SECONDS_MAX = 10;

    private final ClusterFiles files;
    private final Function<ClusterRequest, CompletableFuture<byte[]>> cluster;
    private final InstantSource clock;
    private final AtomicReference<SessionTable> local = new AtomicReference<>(SessionTable.EMPTY);

    public ReplicatedSessionStore(
            ClusterFiles files, Function<ClusterRequest, CompletableFuture<byte[]>> cluster, InstantSource clock) {
        this.files = files;
        this.cluster = cluster;
        this.clock = clock;
    }

    @Override
    public CompletableFuture<Void> begin(ConsoleSession session) {
        return send(BEGIN, session.line()).thenRun(() -> {}).exceptionally(failure -> {
            LOG.info(
                    "Could not replicate the console session of user {}; it is valid only on this node: {}",
                    session.user(),
                    FutureFailure.cause(failure).toString());
            local.updateAndGet(table -> table.with(session, clock.instant()));
            return null;
        });
    }

    @Override
    public CompletableFuture<Optional<ConsoleSession>> find(String id) {
        var known = findLocal(id).or(() -> findReplicated(id));
        if (known.isPresent()) {
            return CompletableFuture.completedFuture(known);
        }
        // Ask the leader, because this replica may not have applied the login yet.
        return send(FIND, id)
                .thenApply(
                        answer -> SessionTable.parse(new String(answer, UTF_8)).find(id))
                .exceptionallyCompose(noLeader -> findWithoutLeader(id));
    }

    /**
     * Looks up a session in this replica. Fails if the node has not loaded its files yet, because reporting the session
     * as missing would send the user back to the login page.
     */
    private CompletableFuture<Optional<ConsoleSession>> findWithoutLeader(String id) {
        return files.version(ClusterFiles.SESSIONS).isPresent()
                ? CompletableFuture.completedFuture(findReplicated(id))
                : CompletableFuture.failedFuture(new IOException(
                        "cannot look up the session: no leader is available and this replica has not loaded"
                                + " the sessions"));
    }

    @Override
    public CompletableFuture<Void> end(String id) {
        var wasLocal = findLocal(id).isPresent();
        local.updateAndGet(table -> table.without(id));
        var ended = send(END, id).thenRun(() -> {});
        return wasLocal ? ended.exceptionally(noLeader -> null) : ended;
    }

    /** Executes a session request (begin, find or end) on the leader. */
    public CompletableFuture<byte[]> perform(ClusterRequest request, LeaderFiles leading) throws IOException {
        var argument = request.argument(SESSION);
        return switch (request.command()) {
            case BEGIN -> change(leading, table -> table.with(ConsoleSession.parse(argument), clock.instant()));
            case END -> change(leading, table -> table.without(argument));
            default ->
                CompletableFuture.completedFuture(findReplicated(argument)
                        .map(ConsoleSession::line)
                        .orElse("")
                        .getBytes(UTF_8));
        };
    }

    private synchronized CompletableFuture<byte[]> change(LeaderFiles leading, UnaryOperator<SessionTable> change)
            throws IOException {
        var table = leading.readAll(ClusterFiles.SESSIONS)
                .map(bytes -> SessionTable.parse(UTF_8.decode(bytes).toString()))
                .orElse(SessionTable.EMPTY);
        return leading.replace(
                        ClusterFiles.SESSIONS, UTF_8.encode(change.apply(table).text()))
                .thenApply(written -> new byte[0]);
    }

    private Optional<ConsoleSession> findLocal(String id) {
        return Objects.requireNonNull(local.get()).find(id);
    }

    private Optional<ConsoleSession> findReplicated(String id) {
        return files.text(ClusterFiles.SESSIONS)
                .flatMap(text -> SessionTable.parse(text).find(id));
    }

    private CompletableFuture<byte[]> send(String command, String argument) {
        return cluster.apply(ClusterRequest.of(command).with(SESSION, argument))
                .orTimeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    }
}
