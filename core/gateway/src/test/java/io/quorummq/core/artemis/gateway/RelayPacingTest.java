/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorummq.testing.TestSeed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a relay pauses its reads from a client, and when it resumes them. */
final class RelayPacingTest {
    private static final Duration PAUSE_MAX = Duration.ofMillis(5);
    private static final Duration INTERVAL = Duration.ofMillis(8);

    private final EmbeddedChannel client = new EmbeddedChannel();
    private final EmbeddedChannel leader = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    private long nanos;

    @ParameterizedTest
    @CsvSource({"8000, 2000", "4000, 1000", "40000, 5000"})
    void streamingClientIsPausedForAQuarterOfTheTimeBetweenResponsesUpToTheLimit(int intervalMicros, int pauseMicros) {
        relay(PAUSE_MAX, Duration.ofNanos(intervalMicros * 1000L));

        write(3, 100);

        advance(Duration.ofNanos((pauseMicros - 10) * 1000L));
        assertThat(client.config().isAutoRead()).isFalse();
        advance(Duration.ofNanos(10_000));
        assertThat(client.config().isAutoRead()).isTrue();
        assertThat(leader.outboundMessages()).hasSize(4);
    }

    @Test
    void responseEndsThePauseAndTheClientsReactionIsReadAtOnce() {
        relay(PAUSE_MAX, INTERVAL);
        write(3, 100);
        assertThat(client.config().isAutoRead()).isFalse();

        respond();

        assertThat(client.config().isAutoRead()).isTrue();
        write(2, 100);
        assertThat(client.config().isAutoRead()).isTrue();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a blocking client,              5, 8,   0,   1,  100",
        "coalescing is off,              0, 8,   0,   10, 100",
        "responses are frequent,         5, 1,   0,   10, 100",
        "responses are rare,             5, 200, 0,   10, 100",
        "the connection has become idle, 5, 8,   200, 10, 100",
        "the reads are full,             5, 8,   0,   10, 32768"
    })
    void clientIsNotPaused(String reason, int maxMillis, int intervalMillis, int idleMillis, int writes, int bytes) {
        relay(Duration.ofMillis(maxMillis), Duration.ofMillis(intervalMillis));
        advance(Duration.ofMillis(idleMillis));

        write(writes, bytes);

        assertThat(client.config().isAutoRead()).as(reason).isTrue();
    }

    @Test
    void endOfAPauseDoesNotResumeReadingWhileTheLeaderIsNotAcceptingData() {
        relay(PAUSE_MAX, INTERVAL);
        write(2, 100);
        var stalled = stallWritesToTheLeader();
        write(1, 100);

        advance(PAUSE_MAX);
        respond();

        assertThat(client.config().isAutoRead()).isFalse();
        stalled.forEach(ChannelPromise::setSuccess);
        assertThat(client.config().isAutoRead()).isTrue();
    }

    @Test
    void clientThatTheLeaderReportsAsStreamingIsPausedUntilTheNextTickDespiteResponses() {
        relayChunks();
        respondInChunk(true);
        advance(Duration.ofMillis(1));

        write(1, 100);
        respondInChunk(true);

        advance(Duration.ofNanos(3_990_000));
        assertThat(client.config().isAutoRead()).isFalse();
        advance(Duration.ofNanos(10_000));
        assertThat(client.config().isAutoRead()).isTrue();
    }

    @Test
    void reportThatTheClientWaitsEndsThePause() {
        relayChunks();
        respondInChunk(true);
        write(1, 100);
        assertThat(client.config().isAutoRead()).isFalse();

        respondInChunk(false);

        assertThat(client.config().isAutoRead()).isTrue();
        write(1, 100);
        assertThat(client.config().isAutoRead()).isTrue();
    }

    @Test
    void oldReportOfStreamingDelaysNothing() {
        relayChunks();
        respondInChunk(true);
        advance(Duration.ofMillis(101));

        write(1, 100);

        assertThat(client.config().isAutoRead()).isTrue();
    }

    @Test
    void clientGetsExactlyTheLeadersOutputHoweverTheChunksAreSplit() {
        var random = new Random(TestSeed.get());
        var encoder = new EmbeddedChannel(new RelayChunks.Encoder(random::nextBoolean));
        var output = Unpooled.buffer();
        for (var i = 0; i < 200; i++) {
            var bytes = new byte[random.nextInt(1 << random.nextInt(12))];
            random.nextBytes(bytes);
            output.writeBytes(bytes);
            encoder.writeOutbound(Unpooled.wrappedBuffer(bytes));
        }
        var encoded = outputOf(encoder);
        relayChunks();

        while (encoded.isReadable()) {
            var count = Math.min(encoded.readableBytes(), 1 + random.nextInt(1 << random.nextInt(12)));
            leader.writeInbound(encoded.readRetainedSlice(count));
        }

        assertThat(outputOf(client)).isEqualTo(output);
        assertThat(encoded.refCnt()).as("references to the input").isOne();
    }

    private static ByteBuf outputOf(EmbeddedChannel channel) {
        var all = Unpooled.buffer();
        for (ByteBuf next; (next = channel.readOutbound()) != null; ) {
            all.writeBytes(next);
            next.release();
        }
        return all;
    }

    private void relayChunks() {
        start(PAUSE_MAX, true);
    }

    private void respondInChunk(boolean isStreaming) {
        leader.writeInbound(
                Unpooled.buffer().writeInt(isStreaming ? 0x8000_0014 : 0x14).writeZero(0x14));
    }

    private void start(Duration pauseMax, boolean isChunked) {
        var route = new Route.Relay("127.0.0.1", 1);
        var router = new Router(new GatewayLimits(10, 1 << 20, pauseMax), () -> nanos);
        router.shard(0).route(route);
        client.freezeTime();
        new RelayPipe(client, leader, route, "client", router, router.shard(0))
                .start(Unpooled.wrappedBuffer(new byte[8]), isChunked);
    }

    /** Starts a relay whose leader has responded at the given interval for a long time. */
    private void relay(Duration pauseMax, Duration interval) {
        start(pauseMax, false);
        for (var i = 0; i < 100; i++) {
            advance(interval);
            respond();
        }
    }

    private List<ChannelPromise> stallWritesToTheLeader() {
        var stalled = new ArrayList<ChannelPromise>();
        leader.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
                stalled.add(promise);
            }
        });
        return stalled;
    }

    private void write(int times, int bytes) {
        for (var i = 0; i < times; i++) {
            client.writeInbound(Unpooled.wrappedBuffer(new byte[bytes]));
        }
    }

    private void respond() {
        leader.writeInbound(Unpooled.wrappedBuffer(new byte[20]));
    }

    private void advance(Duration time) {
        nanos += time.toNanos();
        client.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        client.runPendingTasks();
    }
}
