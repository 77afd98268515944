/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.config.UserImport;
import io.quorummq.control.metadata.ClusterCredentials;
import io.quorummq.control.service.NodeService;
import io.quorummq.core.artemis.LoginPlugin;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.login.JaasDirectory;
import io.quorummq.core.credential.LoginResult;
import io.quorummq.core.login.ConfiguredRoles;
import io.quorummq.core.login.DirectoryLogins;
import io.quorummq.core.login.LoginCounters;
import io.quorummq.core.login.LoginSettings;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles a node's external logins if its operator has enabled them, and publishes their metrics. */
final class NodeLogins implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(NodeLogins.class);
    private static final Map<String, Class<? extends LoginResult>> RESULTS = Map.of(
            "accepted", LoginResult.Accepted.class,
            "rejected", LoginResult.Rejected.class,
            "unavailable", LoginResult.Unavailable.class);

    private final LoginCounters counters = new LoginCounters();
    private final @Nullable DirectoryLogins logins;

    /**
     * Reads the login configuration and adds the external logins to the credentials. No directory is contacted.
     *
     * @param current supplies the configuration with the security settings that are in effect
     * @throws ConfigurationException if the configuration is invalid, or a module cannot be loaded
     */
    NodeLogins(NodeResources node, Supplier<BrokerConfiguration> current, ClusterCredentials credentials) {
        var configuration = node.configuration();
        var settings = settingsOf(configuration);
        if (!settings.isEnabled()) {
            logins = null;
            return;
        }
        var domains = new UserImport(node.home(), credentials::text).domainsOf(configuration);
        var hasSecurityPlugin = JaasDirectory.rolesIn(configuration).isOpenEnded();
        var enabled = new DirectoryLogins(
                settings,
                new JaasDirectory(domains, settings.timeout(), node.wall()),
                () -> new ConfiguredRoles(JaasDirectory.rolesIn(current.get()).names(), hasSecurityPlugin),
                credentials,
                node.wall(),
                node.random(),
                counters);
        logins = enabled;
        credentials.enable(enabled);
        for (var module : domains.modules()) {
            var use = domains.whySkipped(module)
                    .map(reason -> "not used, because " + reason)
                    .orElse("verifies external logins");
            LOG.info("{}", module.describe(use));
        }
    }

    static LoginSettings settingsOf(BrokerConfiguration configuration) {
        return LoginSettings.of(LoginPlugin.class, configuration.pluginSettings(new LoginPlugin()));
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        RESULTS.forEach((label, kind) -> FunctionCounter.builder(
                        "quorummq.login.verifications", counters, all -> all.verifications(kind))
                .description("External logins that the login modules were asked about, including renewals, by result:"
                        + " accepted, rejected or unavailable")
                .tag("result", label)
                .register(registry));
        FunctionCounter.builder("quorummq.login.cache.hits", counters, LoginCounters::cacheHits)
                .description("External logins that were accepted from the cache")
                .register(registry);
        Gauge.builder("quorummq.login.pending", counters::pending)
                .description("External logins that are being verified or are waiting for a thread")
                .register(registry);
    }

    @Override
    public void close() {
        if (logins != null) {
            logins.close();
        }
    }
}
