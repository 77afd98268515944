/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.quorummq.core.memory.SocketMemory;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies bytes between a client and the leader. One side is read only while the other side's socket accepts everything,
 * so TCP slows down the sender. Both channels use the same event loop, to which all state is confined.
 */
final class RelayPipe {
    private static final Logger LOG = LoggerFactory.getLogger(RelayPipe.class);

    /** Data is flushed when a series of reads ends, or when this much has been read. */
    private static final int FLUSH_BYTES = 16 << 10;

    /** How long one side may take to accept the remaining data after the other side has closed. */
    private static final Duration DRAIN_TIME_MAX = Duration.ofSeconds(30);

    private final Channel client;
    private final Channel leader;
    private final Route.Relay route;
    private final String clientAddress;
    private final Router router;
    private final SocketMemory.Account unsent;
    private final ShardRouter shard;
    private final RelayReadPacer pacer;
    private final RelayChunks.Decoder chunks = new RelayChunks.Decoder();
    private final Direction upstream;
    private final Direction downstream;

    RelayPipe(
            Channel client, Channel leader, Route.Relay route, String clientAddress, Router router, ShardRouter shard) {
        this.client = client;
        this.leader = leader;
        this.route = route;
        this.clientAddress = clientAddress;
        this.router = router;
        this.shard = shard;
        unsent = router.buffers().open(() -> clientAddress, this::abort);
        pacer = new RelayReadPacer(
                router.limits().readPauseMax(), router.nanoTicker().getAsLong());
        upstream = new Direction(client, leader);
        downstream = new Direction(leader, client);
    }

    /**
     * Starts copying, beginning with the bytes that the client has already sent.
     *
     * @param isChunked whether the leader's output consists of {@link RelayChunks}
     */
    void start(ByteBuf earlyBytes, boolean isChunked) {
        leader.pipeline().removeLast();
        if (isChunked) {
            leader.pipeline().addLast(chunks);
        }
        leader.pipeline().addLast(downstream);
        // After a failed write, the data that the peer sent before it closed must still be read.
        leader.config().setAutoClose(false);
        shard.add(this);
        var _ = leader.closeFuture()
                .addListener(first -> client.closeFuture().addListener(second -> shard.remove(this)));
        if (client.isActive()) {
            client.config().setAutoClose(false);
            client.pipeline().addLast(upstream);
            client.config().setAutoRead(true);
        }
        upstream.write(earlyBytes);
        upstream.flush();
        if (!client.isActive()) {
            upstream.closeWhenDrained();
        }
    }

    Route.Relay route() {
        return route;
    }

    /** Returns whether the leader has closed, so that only its last responses remain to be passed on. */
    boolean isFinishing() {
        return !leader.isOpen();
    }

    /** Returns whether neither side has closed. */
    boolean isOpen() {
        return client.isOpen() && leader.isOpen();
    }

    /** Closes both sides at once and discards unsent data. May be called from any thread. */
    void abort() {
        Network.abort(client);
        Network.abort(leader);
    }

    private void afterRead(Direction direction, int bytes) {
        var now = router.nanoTicker().getAsLong();
        if (direction == upstream) {
            upstream.pauseFor(pacer.pauseNanosAfterRead(bytes, now));
        } else {
            pacer.recordResponse(now, chunks.isStreaming());
            if (!chunks.isStreaming()) {
                // The client may have been waiting for this data, so its reaction must not be delayed.
                upstream.endPause();
            }
        }
    }

    private final class Direction extends ChannelInboundHandlerAdapter {
        private final Channel source;
        private final Channel sink;
        private @Nullable ChannelFuture lastWrite;
        private int unflushedBytes;

        /** The number of flushes that the sink has not yet accepted completely. */
        private int stalledFlushes;

        /** The bytes of the current series of reads. */
        private int readBytes;

        /** The end of the pause that {@link RelayReadPacer} has asked for, if one is in progress. */
        private @Nullable Future<?> pauseEnd;

        Direction(Channel source, Channel sink) {
            this.source = source;
            this.sink = sink;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            var bytes = (ByteBuf) message;
            readBytes += bytes.readableBytes();
            write(bytes);
            if (unflushedBytes >= FLUSH_BYTES) {
                flush();
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            flush();
            if (readBytes > 0) {
                afterRead(this, readBytes);
                readBytes = 0;
            }
        }

        void pauseFor(long nanos) {
            if (nanos > 0 && pauseEnd == null && !source.eventLoop().isShuttingDown()) {
                pauseEnd = source.eventLoop().schedule(this::endPause, nanos, TimeUnit.NANOSECONDS);
                updateReading();
            }
        }

        void endPause() {
            if (pauseEnd != null) {
                pauseEnd.cancel(false);
                pauseEnd = null;
                updateReading();
            }
        }

        private void updateReading() {
            source.config().setAutoRead(stalledFlushes == 0 && pauseEnd == null);
        }

        void write(ByteBuf bytes) {
            unflushedBytes += bytes.readableBytes();
            lastWrite = sink.write(bytes);
        }

        void flush() {
            var written = lastWrite;
            if (written == null) {
                return;
            }
            var bytes = unflushedBytes;
            lastWrite = null;
            unflushedBytes = 0;
            sink.flush();
            if (!written.isDone()) {
                // Even a few bytes can occupy a whole read buffer.
                pauseUntil(written, stalledFlushes == 0 ? Math.max(bytes, GatewayLimits.READ_BYTES_MAX) : bytes);
            }
        }

        private void pauseUntil(ChannelFuture written, int bytes) {
            stalledFlushes++;
            updateReading();
            var whenWritten = unsent.addWrite(bytes);
            var _ = written.addListener(done -> {
                whenWritten.run();
                stalledFlushes--;
                updateReading();
            });
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            flush();
            closeWhenDrained();
        }

        void closeWhenDrained() {
            if (!sink.isOpen()) {
                return;
            }
            var unusedClose = sink.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(drained -> endOutput());
            if (sink.isOpen() && !sink.eventLoop().isShuttingDown()) {
                var deadline = sink.eventLoop()
                        .schedule(RelayPipe.this::abort, DRAIN_TIME_MAX.toNanos(), TimeUnit.NANOSECONDS);
                var _ = sink.closeFuture().addListener(closed -> deadline.cancel(false));
            }
        }

        /**
         * Sends the end of the stream, and leaves it to the receiver to close. If the socket were closed and the receiver
         * sent anything, the resulting reset would discard the data that the kernel has not yet delivered.
         */
        private void endOutput() {
            var tls = sink.pipeline().get(SslHandler.class);
            var notified = tls == null ? sink.newSucceededFuture() : tls.closeOutbound();
            var _ = notified.addListener(done -> {
                var unusedShutdown = ((DuplexChannel) sink).shutdownOutput();
            });
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            LOG.debug("The relayed connection of {} failed", clientAddress, failure);
            Network.abort(source);
        }
    }
}
