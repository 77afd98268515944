/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.admin.AdminPlugin;
import io.quorummq.admin.AdminServer;
import io.quorummq.admin.AdminSettings;
import io.quorummq.admin.Health;
import io.quorummq.admin.Metrics;
import io.quorummq.admin.console.BasicAuthAuthenticator;
import io.quorummq.admin.console.ConsoleAuthenticator;
import io.quorummq.admin.console.ConsoleSession;
import io.quorummq.admin.console.SessionStore;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.metadata.ClusterCredentials;
import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.site.SiteStatus;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.file.DurableFile;
import io.quorummq.node.standby.StandbyMeters;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The admin port of a standby node, which has the health checks and the metrics but no console. */
final class StandbyAdmin implements Health, AutoCloseable {
    private final InstanceDirectory home;
    private final ClusterFiles metadata;
    private final InstantSource wall;
    private final SecureRandom random;
    private final Metrics metrics = new Metrics(Optional::empty);
    private volatile BooleanSupplier canTakeOver = () -> false;
    private @Nullable AdminServer server;
    private @Nullable AdminSettings openedWith;

    StandbyAdmin(InstanceDirectory home, ClusterFiles metadata, InstantSource wall, SecureRandom random) {
        this.home = home;
        this.metadata = metadata;
        this.wall = wall;
        this.random = random;
    }

    void report(Supplier<SiteStatus> status) {
        canTakeOver = () -> status.get().obstacle(wall.instant()).isEmpty();
        StandbyMeters.bindStandby(metrics.registry(), status, wall);
    }

    /** Opens the port unless it is open with these settings, or throws {@link ConfigurationException}. */
    synchronized void open(BrokerConfiguration configuration) {

        var settings = AdminSettings.of(configuration.pluginSettings(new AdminPlugin()));
        if (server != null) {
            if (settings.equals(openedWith)) {
                return;
            }
            server.close();
            server = null;
        }
        var credentials = new ClusterCredentials(metadata, new DurableFile(home.credentials()));
        var logins = new BasicAuthAuthenticator(
                new ConsoleAuthenticator(credentials, new NoSessions(), settings.session(), wall, random));
        var opened = new AdminServer(
                settings,
                this,
                metrics::scrapeAnonymously,
                request -> logins.authenticate(request).thenApply(metrics::scrapeFor),
                (request, response, callback) -> false);
        try {
            AdminService.listen(opened);
        } catch (ConfigurationException e) {
            opened.close();
            throw e;
        }
        server = opened;
        openedWith = settings;
    }

    /** A load balancer that lists both sites must send no client here. */
    @Override
    public boolean isReady() {
        return false;
    }

    @Override
    public boolean isLeader() {
        return false;
    }

    @Override
    public boolean canTakeOver() {
        return canTakeOver.getAsBoolean();
    }

    @Override
    public synchronized void close() {
        try (metrics) {
            if (server != null) {
                server.close();
            }
        }
    }

    private static final class NoSessions implements SessionStore {
        @Override
        public CompletableFuture<Void> begin(ConsoleSession session) {
            return CompletableFuture.failedFuture(new IllegalStateException("a standby node has no console"));
        }

        @Override
        public CompletableFuture<Optional<ConsoleSession>> find(String id) {
            return CompletableFuture.completedFuture(Optional.empty());
        }

        @Override
        public CompletableFuture<Void> end(String id) {
            return CompletableFuture.completedFuture(null);
        }
    }
}
