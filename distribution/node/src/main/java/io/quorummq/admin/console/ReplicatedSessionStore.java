/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.leadership.LeaderFiles;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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

    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedSessionStore.class);

    private static final CommandType<SessionRequest, String> BEGIN = CommandType.writing(
            "session-begin", Target.METADATA_LEADER, SessionRequest.class, String.class, Duration.ofSeconds(10));

    private static final CommandType<SessionRequest, String> FIND = CommandType.reading(
            "session-find", Target.METADATA_LEADER, SessionRequest.class, String.class, Duration.ofSeconds(10));

    private static final CommandType<SessionRequest, String> END = CommandType.writing(
            "session-end", Target.METADATA_LEADER, SessionRequest.class, String.class, Duration.ofSeconds(10));

    private final ClusterFiles files;
    private final Function<ClusterRequest, CompletableFuture<byte[]>> cluster;
    private final InstantSource clock;
    private final AtomicReference<SessionTable> local = new AtomicReference<>(SessionTable.EMPTY);

    /** Holds the line of a new session, or the ID of an existing one. */
    record SessionRequest(String session) {}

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
                .thenApply(answer -> SessionTable.parse(answer).find(id))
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

    /** Returns the handlers with which the leader stores and finds sessions. */
    public List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.of(
                        BEGIN,
                        (request, context) -> change(
                                context.files(),
                                table -> table.with(ConsoleSession.parse(request.session()), clock.instant()))),
                CommandHandler.of(
                        END, (request, context) -> change(context.files(), table -> table.without(request.session()))),
                CommandHandler.immediate(
                        FIND,
                        (request, context) -> findReplicated(request.session())
                                .map(ConsoleSession::line)
                                .orElse("")));
    }

    private synchronized CompletableFuture<String> change(LeaderFiles leading, UnaryOperator<SessionTable> change)
            throws IOException {
        var table = leading.readAll(ClusterFiles.SESSIONS)
                .map(bytes -> SessionTable.parse(UTF_8.decode(bytes).toString()))
                .orElse(SessionTable.EMPTY);
        return leading.replace(
                        ClusterFiles.SESSIONS, UTF_8.encode(change.apply(table).text()))
                .thenApply(written -> "");
    }

    private Optional<ConsoleSession> findLocal(String id) {
        return Objects.requireNonNull(local.get()).find(id);
    }

    private Optional<ConsoleSession> findReplicated(String id) {
        return files.text(ClusterFiles.SESSIONS)
                .flatMap(text -> SessionTable.parse(text).find(id));
    }

    private CompletableFuture<String> send(CommandType<SessionRequest, String> type, String session) {
        return Call.of(type, new SessionRequest(session)).executeWith(cluster);
    }
}
