/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import io.quorummq.core.artemis.engine.EmbeddedArtemis;
import io.quorummq.replication.leadership.HeldLog;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.leadership.LogWriterLimits;
import io.quorummq.testing.DeadlockCheck;
import java.nio.file.Path;
import java.time.Duration;

/** A running engine on a Raft log whose commits a test can delay. */
public record EngineWithHeldLog(HeldLog log, LeaderFiles files, EngineFixture fixture, EmbeddedArtemis engine)
        implements AutoCloseable {
    private static final long ROOM_WAIT_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long REPLY_WAIT_NANOS = Duration.ofSeconds(60).toNanos();
    private static final Duration STOP_MAX = Duration.ofSeconds(20);

    public static EngineWithHeldLog start(Path directory) throws Exception {
        var limits = new LogWriterLimits(256 << 10, 1 << 20, 4, 64L << 20, ROOM_WAIT_NANOS, REPLY_WAIT_NANOS);
        var log = new HeldLog(directory.resolve("files"), limits);
        var files = log.files();
        var fixture = new EngineFixture(directory);
        var engine = fixture.engine(files);
        engine.start();
        return new EngineWithHeldLog(log, files, fixture, engine);
    }

    @Override
    public void close() {
        DeadlockCheck.verify();
        log.release();
        files.fence("the test is over");
        engine.abandon(STOP_MAX);
        log.close();
    }
}
