/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import io.quorummq.control.protocol.AdminRequests.NodeRequest;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.archive.LogBatch;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.peer.PeerService;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A request on the standby port, which offers nothing else. Requests and responses are JSON, unless the response is a
 * byte array. Sites of different versions exchange them, so a name and its encodings never change.
 */
public record SiteCommand<Q, R>(String name, Class<Q> request, Class<R> response, Duration timeout) {
    /** Exchanges the status of two nodes. The command line has none to give. */
    public static final SiteCommand<Greeting, SiteStatus> STATUS = of("status", Greeting.class, SiteStatus.class, 3);

    /** Asks a primary for the next {@link LogBatch}. */
    public static final SiteCommand<LogRequest, byte[]> LOG = of("log", LogRequest.class, byte[].class, 20);

    /** Asks a primary to pass on a request with which a shard is copied. */
    public static final SiteCommand<CopyRequest, byte[]> COPY = of("copy", CopyRequest.class, byte[].class, 30);

    /** Takes the next step in sealing or unsealing a primary, and responds whether all shards have got there. */
    public static final SiteCommand<Seal, Boolean> SEAL = of("seal", Seal.class, Boolean.class, 30);

    /** Fails if a standby could not start as a primary with its configuration, plugins and ports. */
    static final SiteCommand<Check, Empty> CHECK = of("check", Check.class, Empty.class, 60);

    /** Is {@link #CHECK} with the time to read all data. */
    static final SiteCommand<Check, Empty> LONG_CHECK = of("check", Check.class, Empty.class, 24 * 3600);

    /** Makes an old primary return to its {@link FormerFiles}. The other nodes of its site follow. */
    public static final SiteCommand<Promotion, Empty> RESUME = of("resume", Promotion.class, Empty.class, 120);

    /** Tells a standby that its primary has ended the pairing. */
    static final SiteCommand<Empty, Empty> REMOVE = of("remove", Empty.class, Empty.class, 5);

    /** Stops a standby from following for a while, and takes back its preparation. Responds with what it has. */
    public static final SiteCommand<Empty, Frozen> FREEZE = of("freeze", Empty.class, Frozen.class, 120);

    /** Makes a frozen standby fetch what another node of its site has in addition. */
    public static final SiteCommand<NodeRequest, Frozen> CATCH_UP =
            of("catch-up", NodeRequest.class, Frozen.class, 120);

    /** Asks a frozen standby for the {@link LogBatch} that another lacks. */
    public static final SiteCommand<LogRequest, byte[]> APPLIED = of("applied", LogRequest.class, byte[].class, 60);

    public static final SiteCommand<Promotion, Empty> PREPARE = of("prepare", Promotion.class, Empty.class, 120);

    /** Makes a standby promise not to use a seal, take back its preparation, and follow again. */
    public static final SiteCommand<Seal, Empty> CANCEL = of("cancel", Seal.class, Empty.class, 120);

    /** Holds the status of the calling node. */
    public record Greeting(@Nullable SiteStatus caller) {}

    /** Holds the caller's position, the time of its last write in each shard, and the highest feature level that it supports. */
    public record LogRequest(UUID cluster, String node, int level, List<Long> indexes, List<Long> lastWrites) {}

    /**
     * Holds a request to a service of a shard.
     *
     * @param replica its endpoint, or null for the leader's
     * @param request in Base64
     */
    public record CopyRequest(int shard, @Nullable NodeAddress replica, String service, String request) {}

    /** Known damage fails every check but that of a forced promotion. */
    record Check(Optional<Boolean> readsData) {
        static final Check FORCED = new Check(Optional.empty());
        static final Check PLANNED = new Check(Optional.of(false));
        static final Check WITH_DATA = new Check(Optional.of(true));
    }

    /**
     * Names a switchover, or with null none.
     *
     * @param loss identifies what the other site did before this one returned to its former files, if it has
     */
    public record Seal(@Nullable String id, @Nullable Long loss) {
        public static Seal of(@Nullable String id) {
            return new Seal(id, null);
        }
    }

    record Frozen(SiteStatus status, String hash) {}

    /** Executes a request, and may block. Whatever it throws rejects the request. */
    public interface Handler<Q, R> {
        R handle(Q request) throws Exception;
    }

    private static <Q, R> SiteCommand<Q, R> of(String name, Class<Q> request, Class<R> response, int seconds) {
        return new SiteCommand<>(name, request, response, Duration.ofSeconds(seconds));
    }

    public R decode(byte[] bytes) {
        return response == byte[].class ? response.cast(bytes) : JsonCodec.parse(bytes, response);
    }

    public PeerService handledBy(Handler<Q, R> handler) {
        return new PeerService() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public CompletableFuture<byte[]> call(byte[] bytes) {
                try {
                    var result = handler.handle(JsonCodec.parse(bytes, request));
                    return CompletableFuture.completedFuture(
                            result instanceof byte[] raw ? raw : JsonCodec.bytes(result));
                } catch (Exception e) {
                    var cause = FutureFailure.cause(e);
                    return CompletableFuture.failedFuture(new PeerRejectedException(
                            Objects.requireNonNullElse(cause.getMessage(), cause.toString())));
                }
            }
        };
    }
}
