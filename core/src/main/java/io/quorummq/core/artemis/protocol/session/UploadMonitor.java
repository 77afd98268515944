/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.extension.SessionChannels;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.storage.upload.Upload;
import io.quorummq.core.artemis.storage.upload.Uploads;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.activemq.artemis.api.core.Interceptor;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.ServerSessionPacketHandler;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionSendLargeMessage;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the {@link UploadRules} to the large messages that are arriving, and deletes those that their producers have
 * abandoned. The core protocol has no request for that: a client whose input stream fails just stops sending.
 */
public final class UploadMonitor implements Uploads, Interceptor {
    /** The number of scans without progress after which an upload counts as abandoned. */
    static final int IDLE_SCANS_MAX = 5;

    private static final Duration SCAN_PERIOD = Duration.ofMinutes(1);
    private static final Logger LOG = LoggerFactory.getLogger(UploadMonitor.class);

    private final ActiveMQServer server;
    private final UploadRules rules;
    private final Map<Progress, Upload> unfinished = new ConcurrentHashMap<>();
    private @Nullable ScheduledFuture<?> scans;

    public UploadMonitor(ActiveMQServer server, EngineContext context, ClientAdmission admission) {
        this.server = server;
        this.rules = new UploadRules(server, context, admission);
    }

    @Override
    public void start() {
        var millis = SCAN_PERIOD.toMillis();
        scans = server.getScheduledPool().scheduleWithFixedDelay(this::scan, millis, millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public Upload begin(ServerSession session, LargeServerMessage message, Supplier<Destination> destination) {
        var progress = new Progress((TenantSession) session, message, destination);
        var upload = new Upload(message, progress);
        unfinished.put(progress, upload);
        return upload;
    }

    @Override
    public boolean intercept(Packet packet, RemotingConnection connection) {
        if (packet instanceof SessionSendLargeMessage header
                && SessionChannels.of(packet, connection).getHandler() instanceof ServerSessionPacketHandler handler
                && handler.getSession() instanceof TenantSession session) {
            var head = header.getLargeMessage();
            Upload.expect(
                    head,
                    message -> beginCore(
                            session, message, new Destination(head.getAddressSimpleString(), head.getRoutingType())));
        }
        return true;
    }

    private Upload beginCore(TenantSession session, LargeServerMessage message, Destination destination) {
        var upload = begin(session, message, () -> destination);
        if (!session.commitsEachSend() && session.getCurrentTransaction() != null) {
            session.getCurrentTransaction().addOperation(new TransactionOperationAbstract() {
                @Override
                public void afterRollback(Transaction tx) {
                    if (unfinished.containsValue(upload)) {
                        abandon(upload, "its transaction was rolled back");
                    }
                }
            });
        }
        return upload;
    }

    /** Ends the upload of a core session, which has only one at a time. Artemis does not record its producer. */
    void onProducerClosed(TenantSession session) {
        if (session.getRemotingConnection() instanceof CoreRemotingConnection) {
            unfinished.forEach((progress, upload) -> {
                if (progress.session == session) {
                    abandon(upload, "a producer of its session was closed");
                }
            });
        }
    }

    /** Abandons the uploads that have stalled. Their connections may stay alive for good. */
    void scan() {
        unfinished.forEach((progress, upload) -> {
            if (progress.countIdleScans(upload.receivedBytes()) >= IDLE_SCANS_MAX) {
                var cause = "nothing of it has arrived for "
                        + SCAN_PERIOD.multipliedBy(IDLE_SCANS_MAX).toMinutes() + " minutes";
                LOG.warn(
                        "Deleting the first {} bytes of a message from {}, because {}",
                        upload.receivedBytes(),
                        progress.session.getRemotingConnection().getRemoteAddress(),
                        cause);
                abandon(upload, cause);
            }
        });
    }

    private void abandon(Upload upload, String cause) {
        server.getThreadPool().execute(() -> upload.abandon(cause));
    }

    @Override
    public void close() {
        if (scans != null) {
            scans.cancel(false);
        }
    }

    private final class Progress implements Upload.Listener {
        private final TenantSession session;
        private final LargeServerMessage message;
        private final Supplier<Destination> destination;
        private long scannedBytes = -1;
        private int idleScans;

        Progress(TenantSession session, LargeServerMessage message, Supplier<Destination> destination) {
            this.session = session;
            this.message = message;
            this.destination = destination;
        }

        @Override
        public void checkPermission() throws Exception {
            rules.checkPermission(session, destination.get());
        }

        @Override
        public void checkSize() throws Exception {
            rules.checkSize(session, destination.get(), message.toMessage());
        }

        @Override
        public void onEnd() {
            unfinished.remove(this);
        }

        /** A core producer needs credit for each chunk, so it is not idle while the broker withholds that. */
        int countIdleScans(long bytes) {
            var isIdle = bytes == scannedBytes
                    && !(session.getRemotingConnection() instanceof CoreRemotingConnection
                            && rules.withholdsCredit(session, destination.get()));
            scannedBytes = bytes;
            idleScans = isIdle ? idleScans + 1 : 0;
            return idleScans;
        }
    }
}
