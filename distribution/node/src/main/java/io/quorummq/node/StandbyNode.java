/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.InstanceDirectoryLock;
import io.quorummq.control.site.SiteClient;
import io.quorummq.control.site.SiteSurvey;
import io.quorummq.control.site.StandbyRole;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import io.quorummq.node.standby.SiteFiles;
import io.quorummq.node.standby.SitePort;
import io.quorummq.node.standby.StandbyFollower;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.NodeAddress;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running node of a standby site. It follows the primary, and runs neither Raft nor an engine. */
public final class StandbyNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyNode.class);
    private static final Duration CHECK_PERIOD = Duration.ofSeconds(2);

    private final SiteFiles files;
    private final NodeAddress address;
    private final Deque<Runnable> closers = new ConcurrentLinkedDeque<>();

    /** Starts the node, or throws {@link ConfigurationException} if its directory or its standby port is in use. */
    StandbyNode(InstanceDirectory home, InstantSource wall, SecureRandom random) {
        closers.push(InstanceDirectoryLock.of(home)::close);
        try {
            files = new SiteFiles(home);
            var client = files.connect(Runnable::run);
            closers.push(client::close);
            SiteSurvey.take(files, client).oldNodeObstacle().ifPresent(obstacle -> {
                throw new ConfigurationException("this node cannot follow its primary, because " + obstacle);
            });
            var follower = new StandbyFollower(files, client);
            closers.push(follower::close);
            var admin = new StandbyAdmin(home, follower.metadata(), wall, random);
            closers.push(admin::close);
            var start = new StandbyStartCheck(home, follower, admin, wall);
            var settings = start.settings();
            var configured = ClusterConfiguration.read(home.cluster()).own();
            files.announce(new NodeAddress(configured.host(), settings.port().orElse(configured.port())));
            address = Objects.requireNonNull(files.site().nodes().get(files.self()));
            var role = new StandbyRole(files, follower, start, client);
            closers.push(role::close);
            admin.report(role::status);
            start.update();
            closers.push(start::close);
            closers.push(new SitePort(files, address, role::status, role::heard, role.services())::close);
            follower.start(settings.scrubBytesPerSecond());
            repeat("standby-check", start::update);
            repeat("standby-release", () -> release(role));
        } catch (IOException e) {
            close();
            throw new ConfigurationException("cannot open the standby port: " + e.getMessage(), e);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
        LOG.info(
                "Running as a standby of cluster {}, listening on {}",
                files.state().other().cluster(),
                endpoint());
    }

    private void repeat(String name, Runnable task) {
        var timer = Threads.timer(name);
        closers.push(timer::shutdown);
        BackgroundTasks.every(timer, CHECK_PERIOD, task);
    }

    private static void release(StandbyRole role) {
        try {
            role.releaseFormerFiles();
        } catch (IOException e) {
            LOG.debug("Keeping the files of the former primary; the status has the reason", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the endpoint of the standby port. */
    public NodeAddress endpoint() {
        return SiteClient.portOf(address);
    }

    /** Returns whether the node has been promoted, in which case it must be closed and started as a primary. */
    boolean isPromoted() {
        return files.state().role().isPromoted();
    }

    @Override
    public void close() {
        for (var closer = closers.poll(); closer != null; closer = closers.poll()) {
            try {
                closer.run();
            } catch (RuntimeException e) {
                LOG.error("Failed to close a part of the standby cleanly; its shutdown continues", e);
            }
        }
    }
}
