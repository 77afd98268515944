/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.login;

import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs the calls to a directory on a limited number of threads, with a limited queue and a timeout. */
final class LoginThreads implements AutoCloseable {
    /** The number of calls of one lane that may wait for a thread. */
    static final int WAITING_MAX = 1000;

    private static final Duration IDLE_MAX = Duration.ofMinutes(1);

    /**
     * Each lane has its own threads and queue. A frozen LDAP server therefore delays no token or certificate, and a flood
     * of wrong passwords does not let the logins of open connections expire.
     */
    enum Lane {
        PASSWORD,
        TOKEN,
        CERTIFICATE;

        static Lane of(LoginRequest request) {
            if (request.password() == null) {
                return CERTIFICATE;
            }
            return request.hasToken() ? TOKEN : PASSWORD;
        }
    }

    private final Directory directory;
    private final Duration timeout;
    private final Map<Lane, ThreadPoolExecutor> logins = new EnumMap<>(Lane.class);
    private final Map<Lane, ThreadPoolExecutor> renewals = new EnumMap<>(Lane.class);

    LoginThreads(Directory directory, int threads, Duration timeout) {
        this.directory = directory;
        this.timeout = timeout;
        for (var lane : Lane.values()) {
            logins.put(lane, newPool(threads, "login"));
            renewals.put(lane, newPool(threads, "login-renewal"));
        }
    }

    private static ThreadPoolExecutor newPool(int threads, String name) {
        return Threads.exitingWhenIdle(Threads.fixed(name, threads, WAITING_MAX), IDLE_MAX);
    }

    /** Calls the directory. The future fails with a {@link TimeoutException} if there is no result in time. */
    CompletableFuture<DirectoryUser> authenticate(LoginRequest request, boolean isRenewal) {
        var pool = Objects.requireNonNull((isRenewal ? renewals : logins).get(Lane.of(request)));
        var result = new CompletableFuture<DirectoryUser>();
        var call = new FutureTask<DirectoryUser>(() -> directory.authenticate(request));
        Runnable job = () -> run(call, result);
        try {
            pool.execute(job);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.failedFuture(
                    new DirectoryException(WAITING_MAX + " logins are already waiting for the directory", true));
        }
        BackgroundTasks.whenDone(result.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS), (user, failure) -> {
            if (call.cancel(true)) {
                pool.remove(job);
            }
        });
        return result;
    }

    /** Completes the result outside of the call, because an interrupt would close the files that a listener reads. */
    private static void run(FutureTask<DirectoryUser> call, CompletableFuture<DirectoryUser> result) {
        call.run();
        var _ = Thread.interrupted();
        try {
            if (!call.isCancelled()) {
                result.complete(call.get());
            }
        } catch (ExecutionException e) {
            result.completeExceptionally(Objects.requireNonNullElse(e.getCause(), e));
        } catch (InterruptedException e) {
            result.completeExceptionally(e);
            Thread.currentThread().interrupt();
        }
    }

    /** Accepts no more calls. The pending ones end with their timeout at the latest. */
    @Override
    public void close() {
        logins.values().forEach(ThreadPoolExecutor::shutdown);
        renewals.values().forEach(ThreadPoolExecutor::shutdown);
    }
}
