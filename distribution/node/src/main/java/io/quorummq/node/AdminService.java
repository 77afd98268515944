/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.admin.AdminPlugin;
import io.quorummq.admin.AdminServer;
import io.quorummq.admin.AdminSettings;
import io.quorummq.admin.Health;
import io.quorummq.admin.Metrics;
import io.quorummq.admin.console.BasicAuthAuthenticator;
import io.quorummq.admin.console.Console;
import io.quorummq.admin.console.ConsoleActionHandler;
import io.quorummq.admin.console.ConsoleAuthenticator;
import io.quorummq.admin.console.ConsoleClusterHandler;
import io.quorummq.admin.console.ConsoleUserHandler;
import io.quorummq.admin.console.ReplicatedSessionStore;
import io.quorummq.config.Port;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.security.RoleGrants;
import io.quorummq.core.thread.CauseChain;
import io.quorummq.rest.request.RequestRouter;
import java.net.BindException;
import java.net.URI;
import java.util.List;

/** Serves the health checks, the metrics and the console on the admin port. */
final class AdminService implements NodeService {
    private final ReplicatedSessionStore sessions;
    private final Console console;
    private final AdminServer server;
    private volatile String announcedConsole = "";

    AdminService(
            NodeResources node,
            ClusterMetadata metadata,
            Shard first,
            RequestRouter requests,
            Health health,
            Metrics metrics) {
        var settings = AdminSettings.of(node.configuration().pluginSettings(new AdminPlugin()));
        sessions = new ReplicatedSessionStore(metadata.files(), first.commands()::execute, node.wall());
        var logins = new ConsoleAuthenticator(
                metadata.credentials(), sessions, settings.session(), node.wall(), node.random());
        var cluster = new ConsoleClusterHandler(
                first.commands()::execute, tenant -> metadata.layout().current().shardOf(tenant));
        var users = new ConsoleUserHandler(
                new RestAdministration(
                        node.cluster().self(), first.commands()::execute, metadata.applied()::hasPermissions),
                logins,
                () -> new RoleGrants(metadata.applied().effective().artemis()),
                node.random());
        console = new Console(first.id().groupId(), logins, new ConsoleActionHandler(requests), cluster, users);
        server = new AdminServer(
                settings,
                health,
                metrics::scrapeAnonymously,
                request ->
                        new BasicAuthAuthenticator(logins).authenticate(request).thenApply(metrics::scrapeFor),
                console);
    }

    AdminServer server() {
        return server;
    }

    /** Returns the console's URL for the cluster status, which is empty while the console is not available. */
    String announcedConsole() {
        return announcedConsole;
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return sessions.commands();
    }

    @Override
    public void start() {
        listen(server);
        announcedConsole = server.console().map(URI::toString).orElse("");
    }

    static void listen(AdminServer server) {
        try {
            server.start();
        } catch (ConfigurationException e) {
            throw e;
        } catch (Exception e) {
            var reason =
                    CauseChain.contains(e, BindException.class) ? "the port is in use" : String.valueOf(e.getMessage());
            throw new ConfigurationException(
                    "admin: cannot listen on " + server.endpoint().getAuthority() + ": " + reason
                            + "; change the port with " + Port.ADMIN.option() + " or --port-offset",
                    e);
        }
    }

    @Override
    public void close() {
        try {
            server.close();
        } finally {
            console.close();
        }
    }
}
