/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.reload;

import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.OpenWireDefaults;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.tenant.ForeignAddressGuard;
import io.quorummq.core.credential.Credential;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.DivertConfiguration;
import org.apache.activemq.artemis.core.server.ActiveMQServer;

/**
 * Applies a configuration revision to the running engine. Artemis' own reload is not used, because it would remove the
 * diverts of topic subscriptions and the address settings of tenants, and would leave open consumers unchecked.
 */
public final class ConfigurationReloader implements EnginePart {
    private final ActiveMQServer server;
    private final EngineContext context;
    private final BrokerConfiguration initial;
    private final SettingsRepositories repositories;
    private volatile long revision;
    private volatile List<String> failures = List.of();

    /**
     * Creates the reloader.
     *
     * @param initial the configuration with which the engine starts
     */
    public ConfigurationReloader(ActiveMQServer server, EngineContext context, BrokerConfiguration initial) {
        this.server = server;
        this.context = context;
        this.initial = initial;
        this.repositories = new SettingsRepositories(server);
        this.revision = initial.revision();
    }

    @Override
    public void load() {
        diverts().deleteStoredCopies(initial.replacedDiverts(), new FailureCollector());
    }

    @Override
    public void start() {
        if (revision > 0) {
            var declared = server.getConfiguration().getDivertConfigurations().stream()
                    .map(DivertConfiguration::getName)
                    .toList();
            diverts().deleteStoredCopies(declared, new FailureCollector());
        }
    }

    private DeclaredDiverts diverts() {
        return new DeclaredDiverts(server, context.part(ForeignAddressGuard.class));
    }

    /** Returns the revision that is in effect, or 0 if the settings of {@code broker.xml} are. */
    public long revision() {
        return revision;
    }

    /** Returns the declarations that the last reload could not carry out, one line each. */
    public List<String> failures() {
        return failures;
    }

    /**
     * Returns what a reload would do to the engine's current state, without changing it.
     *
     * @param configuration the result of {@link BrokerConfiguration#forReload}, which this call uses up
     */
    public synchronized ReloadPreview preview(BrokerConfiguration configuration) throws Exception {
        var next = ownPartOf(configuration);
        var queues = new DeclaredQueues(server, next, repositories.addressSettingsWith(next));
        var faults = new ArrayList<>(queues.faults());
        faults.addAll(diverts().faults(next.getDivertConfigurations(), queues));
        faults.addAll(new DeclaredBridges(server, next).faults(queues));
        var risks = new ArrayList<>(queues.risks());
        var warnings = new ArrayList<>(repositories.overriddenIn(next));
        warnings.addAll(queues.keptSince(server.getConfiguration()));
        if (!initial.hasSecurityPlugin()) {
            var hasSettings = !server.getConfiguration().getSecurityRoles().isEmpty();
            if (hasSettings && !configuration.hasPermissions()) {
                risks.add("all security settings are removed, so only built-in roles grant access");
            } else if (!hasSettings && configuration.hasPermissions()) {
                warnings.add("the credentials with the role " + Credential.FULL_ACCESS + " keep all permissions until"
                        + " it is replaced with 'quorummq credential set ID --role ROLE'");
            }
        }
        return new ReloadPreview(faults, risks, warnings);
    }

    /**
     * Applies a configuration, unless the engine already has the same or a later revision. A declaration that cannot be
     * carried out is skipped and listed in {@link #failures()}.
     *
     * @param configuration the result of {@link BrokerConfiguration#forReload}, which this call uses up
     * @throws Exception if the settings could not be replaced; the engine must then be restarted
     */
    public synchronized void reload(BrokerConfiguration configuration) throws Exception {
        if (configuration.revision() <= revision) {
            return;
        }
        var next = ownPartOf(configuration);
        if (!initial.hasSecurityPlugin()) {
            replacePermissions(next);
        }
        var running = server.getConfiguration();
        var steps = new FailureCollector();
        var queues = new DeclaredQueues(server, next, repositories.addressSettingsWith(next));
        var bridges = new DeclaredBridges(server, next);
        // A queue exists before a setting or a divert routes messages to it, and is deleted after none does.
        queues.deploy(steps);
        repositories.replaceAddressSettings(next, () -> context.parts().forEach(EnginePart::restoreAddressSettings));
        bridges.stopOutdated(steps);
        diverts().update(running.getDivertConfigurations(), next.getDivertConfigurations(), steps);
        queues.deleteUndeclared(steps);
        bridges.startMissing(steps);
        running.setDivertConfigurations(next.getDivertConfigurations())
                .setAddressConfigurations(next.getAddressConfigurations())
                .setQueueConfigs(next.getQueueConfigs());
        failures = steps.failures();
        revision = configuration.revision();
    }

    /** Makes the same adjustments as a start of the engine, and drops the declarations of other shards. */
    private Configuration ownPartOf(BrokerConfiguration configuration) throws Exception {
        var next = configuration.artemis();
        OpenWireDefaults.applyTo(next);
        next.parseProperties(null);
        context.part(ForeignAddressGuard.class).removeForeignDeclarations(next);
        return next;
    }

    private void replacePermissions(Configuration next) throws Exception {
        var affectsConsumers =
                !next.getSecurityRoles().equals(server.getConfiguration().getSecurityRoles());
        repositories.replaceSecuritySettings(next);
        if (affectsConsumers) {
            new UnauthorizedConsumerCloser(server).closeAll();
            // The callers of waiting receives are not known here. Each repeats its request, which is checked again.
            context.queues().loaded().forEach(queue -> queue.receiver().endWaitingRequests());
        }
    }
}
