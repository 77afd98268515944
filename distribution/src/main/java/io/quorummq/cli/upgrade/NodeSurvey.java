/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.upgrade;

import io.quorummq.cli.option.ClientUrlFormatter;
import io.quorummq.cli.queue.QueueSelector;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.LoginOptions;
import io.quorummq.cmqclient.PagedListAction;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.thread.FutureFailure;
import java.net.URI;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** Asks the running node of an instance, of this version or the previous one, about the data that upgrade steps concern. */
final class NodeSurvey {
    private final InstanceDirectory home;
    private final UpgradeCheck check;
    private boolean mayPredateRedeliveredFlag = true;

    NodeSurvey(InstanceDirectory home, UpgradeCheck check) {
        this.home = home;
        this.check = check;
    }

    /**
     * Asks the node, and returns the reason if that fails.
     *
     * @param isPending whether the upgrade is still to come; afterward, only the steps that follow it are checked
     */
    Optional<String> run(boolean isPending) {
        var login = new LoginOptions(Map.of(), home.directory(), home.directory());
        if (!Files.exists(home.cmqEndpoint())) {
            return Optional.of("the node is not running");
        }
        try (var client = CmqClient.forCommands(
                URI.create(ClientUrlFormatter.of(login.endpoint().orElseThrow())),
                login.login(),
                InstantSource.system(),
                new SecureRandom())) {
            check.add(
                    UpgradeStep.RETENTION,
                    "these queues delete their messages after four days",
                    QueueSelector.FOUR_DAY_RETENTION.inAllTenants(client).stream()
                            .map(Object::toString)
                            .toList());
            findSubscriptions(client);
            if (isPending) {
                // Version 0.5.0 confirms deletions exactly in the clusters that it has created.
                mayPredateRedeliveredFlag = !client.actingFor(null)
                        .callAndWait("DescribeDefaults", Map.of())
                        .is("confirmDeletions");
            }
            return Optional.empty();
        } catch (CompletionException | IllegalStateException | CredentialException e) {
            return Optional.of(String.valueOf(FutureFailure.cause(e).getMessage()));
        }
    }

    private void findSubscriptions(CmqClient client) {
        check.add(
                UpgradeStep.SUBSCRIPTION_OWNERS,
                "these subscriptions have no owner",
                PagedListAction.TENANTS.all(client.actingFor(null), Map.of()).stream()
                        .map(tenant -> tenant.text("tenantName"))
                        .flatMap(tenant ->
                                PagedListAction.ALL_SUBSCRIPTIONS.all(client.actingFor(tenant), Map.of()).stream()
                                        .filter(row -> row.text("owner").isEmpty())
                                        .map(row -> row.text("topicName") + "/" + row.text("subscriptionName")
                                                + " of tenant " + tenant))
                        .toList());
    }

    /** Returns false if the cluster is known to give Qpid JMS the redelivered flag by default. */
    boolean mayPredateRedeliveredFlag() {
        return mayPredateRedeliveredFlag;
    }
}
