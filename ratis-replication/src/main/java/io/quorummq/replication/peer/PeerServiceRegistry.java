/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import io.quorummq.core.ErrorKind;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptors;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Dispatches calls from other nodes to the registered peer services, and rejects callers from other clusters. */
public final class PeerServiceRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(PeerServiceRegistry.class);

    /** The maximum number of concurrent calls. A waiting call holds its request in memory, but no thread. */
    private static final int CALLS_MAX = 10_000;

    private final UUID cluster;
    private final Executor executor;
    private final Executor briefCalls;
    private final Map<String, PeerService> services = new ConcurrentHashMap<>();
    private final AtomicInteger calls = new AtomicInteger();
    private volatile Predicate<String> isHostOfAnotherMember = _ -> false;

    /**
     * Creates an empty registry.
     *
     * @param executor the executor on which the services are called
     */
    public PeerServiceRegistry(UUID cluster, Executor executor) {
        this(cluster, executor, executor);
    }

    /** Creates an empty registry with a separate executor for {@linkplain PeerClient#callBriefly brief calls}. */
    public PeerServiceRegistry(UUID cluster, Executor executor, Executor briefCalls) {
        this.cluster = cluster;
        this.executor = executor;
        this.briefCalls = briefCalls;
    }

    /** Registers a service, which can be called from now on. */
    public PeerServiceRegistry add(PeerService service) {
        if (!service.name().matches("[0-9a-z-]{1,64}")) {
            throw new IllegalArgumentException("invalid service name '" + service.name()
                    + "'; allowed: 1 to 64 lower-case letters, digits and '-'");
        }
        if (services.putIfAbsent(service.name(), service) != null) {
            throw new IllegalStateException(
                    "service " + service.name() + " is already registered on the peer port; this is an internal error");
        }
        return this;
    }

    /**
     * Unregisters a service, so that its name can be used again. Calls in progress continue. Does nothing if the service
     * is not registered.
     */
    public void remove(PeerService service) {
        services.remove(service.name(), service);
    }

    /** Rejects the calls that were made to these hosts. The predicate must not block. */
    public void rejectCallsTo(Predicate<String> hostsOfOtherMembers) {
        isHostOfAnotherMember = hostsOfOtherMembers;
    }

    ServerServiceDefinition definition() {
        var methods = ServerServiceDefinition.builder(PeerProtocol.SERVICE)
                .addMethod(PeerProtocol.CALL, this::begin)
                .addMethod(PeerProtocol.STREAM, this::beginStream)
                .build();
        return ServerInterceptors.intercept(
                methods, new MisdirectedCallInterceptor(host -> isHostOfAnotherMember.test(host)));
    }

    private ServerCall.Listener<byte[]> begin(ServerCall<byte[], byte[]> call, Metadata headers) {
        // Only one request is expected. Asking for two lets gRPC detect a second one.
        call.request(2);
        return new IncomingCall(call, headers.get(PeerProtocol.CLUSTER), headers.get(PeerProtocol.CALLED));
    }

    private ServerCall.Listener<byte[]> beginStream(ServerCall<byte[], byte[]> stream, Metadata headers) {
        var caller = headers.get(PeerProtocol.CLUSTER);
        var name = headers.get(PeerProtocol.CALLED);
        return new IncomingCallStream(stream, String.valueOf(name), request -> {
            var answer = new CompletableFuture<byte[]>();
            submit(
                    briefCalls,
                    () -> BackgroundTasks.whenDone(run(caller, name, request), (reply, failure) -> {
                        calls.decrementAndGet();
                        if (failure == null) {
                            answer.complete(reply);
                        } else {
                            answer.completeExceptionally(failure);
                        }
                    }),
                    reason -> answer.completeExceptionally(new PeerRejectedException(reason)));
            return answer;
        });
    }

    /** Counts a call and starts it, or reports why it is rejected. The call must decrement the count when it ends. */
    private void submit(Executor threads, Runnable call, Consumer<String> rejection) {
        if (calls.incrementAndGet() > CALLS_MAX) {
            calls.decrementAndGet();
            rejection.accept("this node already has " + CALLS_MAX + " calls from other nodes in progress");
            return;
        }
        try {
            threads.execute(call);
        } catch (RejectedExecutionException e) {
            calls.decrementAndGet();
            rejection.accept("this node is stopping");
        }
    }

    private CompletableFuture<byte[]> run(@Nullable String caller, @Nullable String name, byte[] request) {
        if (!cluster.toString().equals(caller)) {
            return CompletableFuture.failedFuture(
                    new PeerRejectedException("this node belongs to cluster " + ClusterIds.shortForm(cluster)
                            + ", the caller to " + (caller == null ? "none" : ClusterIds.shortForm(caller))));
        }
        var service = name == null ? null : services.get(name);
        if (service == null) {
            return CompletableFuture.failedFuture(new PeerRejectedException("this node has no service '" + name + "'"));
        }
        try {
            return service.call(request);
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Handles one incoming call. gRPC invokes its methods sequentially on a thread that must not block. The service's
     * response may arrive on any thread.
     */
    private final class IncomingCall extends ServerCall.Listener<byte[]> {
        private final ServerCall<byte[], byte[]> call;
        private final @Nullable String caller;
        private final @Nullable String name;
        private byte @Nullable [] request;
        private @Nullable CompletableFuture<byte[]> running;
        private boolean gone;

        IncomingCall(ServerCall<byte[], byte[]> call, @Nullable String caller, @Nullable String name) {
            this.call = call;
            this.caller = caller;
            this.name = name;
        }

        @Override
        public void onMessage(byte[] message) {
            request = message;
        }

        @Override
        public void onHalfClose() {
            var bytes = request;
            request = null;
            if (bytes == null) {
                call.close(
                        Status.INTERNAL.withDescription("the call from another node ended without a request message"),
                        new Metadata());
                return;
            }
            submit(executor, () -> start(bytes), reason -> refuse(ErrorKind.OTHER, reason));
        }

        private void start(byte[] bytes) {
            synchronized (this) {
                if (gone) {
                    calls.decrementAndGet();
                    return;
                }
            }
            var future = run(caller, name, bytes);
            BackgroundTasks.whenDone(future, this::answer);
            synchronized (this) {
                running = future;
                if (!gone) {
                    return;
                }
            }
            future.cancel(true);
        }

        private void answer(byte @Nullable [] reply, @Nullable Throwable failure) {
            calls.decrementAndGet();
            synchronized (this) {
                if (gone) {
                    return;
                }
            }
            try {
                if (failure != null || reply == null) {
                    fail(failure);
                } else if (reply.length > PeerProtocol.MESSAGE_BYTES_MAX) {
                    fail(new IllegalStateException("the response of service " + name + " has " + reply.length
                            + " bytes; the maximum is " + PeerProtocol.MESSAGE_BYTES_MAX));
                } else {
                    call.sendHeaders(new Metadata());
                    call.sendMessage(reply);
                    call.close(Status.OK, new Metadata());
                }
            } catch (RuntimeException e) {
                // The connection may break at any of these steps. gRPC reports that to the caller.
                LOG.debug("Failed to send a response of service {}", name, e);
            }
        }

        private void fail(@Nullable Throwable failure) {
            var cause = failure == null ? null : FutureFailure.cause(failure);
            if (cause instanceof PeerRejectedException refusal) {
                refuse(refusal.kind(), String.valueOf(refusal.getMessage()));
                return;
            }
            LOG.warn(
                    "A call to service {} from another node failed; the caller receives an internal error",
                    name,
                    cause);
            call.close(Status.INTERNAL.withDescription(PeerProtocol.shortened(String.valueOf(cause))), new Metadata());
        }

        private void refuse(ErrorKind kind, String reason) {
            call.close(Status.FAILED_PRECONDITION.withDescription("refused"), PeerProtocol.refusal(kind, reason));
        }

        @Override
        public void onCancel() {
            CompletableFuture<byte[]> future;
            synchronized (this) {
                gone = true;
                future = running;
            }
            if (future != null) {
                cancel(future);
            }
        }

        /** Cancels the future on the executor, because the service's cancellation handling may be slow. */
        private void cancel(CompletableFuture<byte[]> future) {
            try {
                executor.execute(() -> future.cancel(true));
            } catch (RejectedExecutionException e) {
                future.cancel(true);
            }
        }
    }
}
