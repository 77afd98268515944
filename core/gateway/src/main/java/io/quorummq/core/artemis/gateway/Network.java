/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.core.remoting.impl.netty.CheckDependencies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gateway's threads and socket types. An engine has its own threads, because it may block them. A socket can move
 * only between threads of the same type, so the gateway and all its acceptors use either epoll or NIO.
 */
public final class Network {
    private static final Logger LOG = LoggerFactory.getLogger(Network.class);
    private static final int READ_BYTES_MIN = 64;
    private static final int FIRST_READ_BYTES = 2048;

    private final boolean usesEpoll;
    private final EventLoopGroup loops;
    private final ExecutorService blockingThreads = Threads.cached("gateway-lookup");
    private final Map<String, CompletableFuture<InetSocketAddress>> lookups = new ConcurrentHashMap<>();

    Network(boolean allowsEpoll) {
        usesEpoll = allowsEpoll && CheckDependencies.isEpollAvailable();
        var count = Runtime.getRuntime().availableProcessors();
        var threads = new DefaultThreadFactory("gateway", true);
        loops = usesEpoll ? new EpollEventLoopGroup(count, threads) : new NioEventLoopGroup(count, threads);
    }

    boolean usesEpoll() {
        return usesEpoll;
    }

    EventLoop nextLoop() {
        return loops.next();
    }

    @SuppressWarnings("ReferenceEquality")
    boolean owns(EventLoop loop) {
        return loop.parent() == loops;
    }

    ServerChannel newListener() {
        return usesEpoll ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    }

    Channel newSocket() {
        return usesEpoll ? new EpollSocketChannel() : new NioSocketChannel();
    }

    /** Resolves a host name without blocking. Concurrent callers share one lookup. The address may be unresolved. */
    CompletableFuture<InetSocketAddress> resolve(Route.Relay target) {
        var key = target.toString();
        var lookup = lookups.computeIfAbsent(
                key,
                _ -> CompletableFuture.supplyAsync(
                        () -> new InetSocketAddress(target.host(), target.port()), blockingThreads));
        BackgroundTasks.whenDone(lookup, (address, failure) -> lookups.remove(key, lookup));
        return lookup;
    }

    /** Runs code that may block, such as the callbacks of the gateway's users. */
    void runBlocking(Runnable task) {
        try {
            blockingThreads.execute(task);
        } catch (RejectedExecutionException closed) {
            task.run();
        }
    }

    /** Limits the size of the reads from a socket. Has no effect after the first read. */
    static void limitReads(Channel channel) {
        channel.config()
                .setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(
                        READ_BYTES_MIN, FIRST_READ_BYTES, GatewayLimits.READ_BYTES_MAX));
    }

    /** Runs a task on the channel's current thread, unless that thread has stopped and so closed the channel. */
    public static void execute(Channel channel, Runnable task) {
        try {
            channel.eventLoop().execute(() -> {
                if (channel.eventLoop().inEventLoop()) {
                    task.run();
                } else {
                    execute(channel, task);
                }
            });
        } catch (RejectedExecutionException stopped) {
            LOG.debug("The thread of {} has stopped", channel, stopped);
        }
    }

    /** Closes a socket and discards unsent data. An orderly close of a TLS connection would wait for the peer. */
    public static void abort(Channel channel) {
        execute(channel, () -> channel.unsafe().close(channel.voidPromise()));
    }

    void close(Duration limit) {
        loops.shutdownGracefully(0, limit.toMillis(), TimeUnit.MILLISECONDS).awaitUninterruptibly(limit.toMillis());
        blockingThreads.shutdown();
    }
}
