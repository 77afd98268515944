/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.upgrade;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.configuration.AppliedConfiguration;
import io.quorummq.control.protocol.ConfigRevision;
import io.quorummq.core.artemis.LoginPlugin;
import io.quorummq.core.artemis.QueuePlugin;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.BrokerDocument;
import io.quorummq.core.artemis.login.JaasDomains;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialFile;
import io.quorummq.core.credential.ImplicitAccess;
import io.quorummq.core.credential.NewKeys;
import io.quorummq.core.credential.StoredKeys;
import io.quorummq.core.file.TextFile;
import io.quorummq.core.login.LoginSettings;
import io.quorummq.core.plugin.LibraryConflicts;
import io.quorummq.core.socket.SocketOwners;
import io.quorummq.node.InstanceValidator;
import io.quorummq.node.hardening.HardeningCheck;
import io.quorummq.node.hardening.HardeningItem;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.TlsFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Looks for the users and settings that upgrade steps concern in the files of an instance. */
final class FileSurvey {
    private final InstanceDirectory home;
    private final UpgradeCheck check;
    private final BrokerConfiguration configuration;
    private final List<Credential> users;

    FileSurvey(InstanceDirectory home, UpgradeCheck check) {
        this.home = home;
        this.check = check;
        configuration = BrokerConfiguration.read(home.brokerXml(), home.directory());
        users = CredentialFile.open(home.credentials()).list();
    }

    /**
     * Adds the findings to the check.
     *
     * @param mayBeOld whether the cluster may have been created before version 0.5.0
     */
    void run(boolean mayBeOld) throws IOException {
        var flag = "qpid-jms-redelivered-flag";
        if (mayBeOld
                && configuration
                        .pluginSettings(new QueuePlugin())
                        .getOrDefault(flag, "")
                        .isBlank()) {
            check.add(UpgradeStep.REDELIVERED_FLAG, flag + " is not set, and will be true");
        }
        findNodesOfOtherUsers();
        findUsers();
        findExternalLogins(mayBeOld);
        findRouting();
        findStompAcceptors();
        LibraryConflicts.in(home.directory()).forEach(conflict -> check.add(UpgradeStep.PLUGIN_LIBRARIES, conflict));
        new HardeningCheck(home)
                .violations(HardeningItem.PRIVATE_METRICS)
                .forEach(reason -> check.add(UpgradeStep.METRICS, reason));
        var shards = InstanceValidator.shardCount(home, configuration);
        if (shards > 1) {
            check.add(UpgradeStep.SHARDS, "the cluster has " + shards + " shards");
        }
    }

    private void findNodesOfOtherUsers() throws IOException {
        if (TlsFiles.in(home.tls()).isPresent()) {
            return;
        }
        SocketOwners.trustOwnerOf(home.directory());
        ClusterConfiguration.read(home.cluster()).nodes().forEach((label, node) -> {
            try {
                SocketOwners.requireTrustedListener(new InetSocketAddress(node.host(), node.port()));
            } catch (SocketOwners.UntrustedUserException e) {
                check.add(UpgradeStep.CONFIGURATION_FAULTS, "node " + label + " will be rejected: " + e.getMessage());
            } catch (IOException e) {
                // A stopped node has no user.
            }
        });
    }

    private void findUsers() {
        var implicit = new ImplicitAccess(
                AppliedConfiguration.hadPermissionsIn(home.configurationFiles(), configuration), false);
        Predicate<Credential> hasFullAccess =
                user -> user.roles().contains(Credential.FULL_ACCESS) || implicit.lifts(user.roles());
        check.add(UpgradeStep.ROLES, "these users get the role " + Credential.FULL_ACCESS, idsOf(hasFullAccess));
        check.add(
                UpgradeStep.SHARED_SUBSCRIPTIONS,
                "these users will need a grant for the subscriptions of other users",
                idsOf(hasFullAccess.or(Credential::isUnlimited).negate()));
        check.add(UpgradeStep.KEYS, "the keys of these users will be unreadable", idsOf(StoredKeys::needVerifiers));
        check.add(
                UpgradeStep.KEYS,
                "these users have keys of fewer than " + NewKeys.CHARACTERS_MIN + " characters",
                idsOf(user -> user.plaintextKeys().stream().anyMatch(NewKeys::isShort)));
    }

    private List<String> idsOf(Predicate<Credential> isConcerned) {
        return users.stream().filter(isConcerned).map(Credential::secretId).toList();
    }

    private void findExternalLogins(boolean mayBeOld) {
        if (!LoginSettings.of(LoginPlugin.class, configuration.pluginSettings(new LoginPlugin()))
                .isEnabled()) {
            return;
        }
        check.add(UpgradeStep.SHARED_SUBSCRIPTIONS, "external logins are enabled");
        for (var module : new JaasDomains(configuration, home.directory()).modules()) {
            if (mayBeOld
                    && module.name().equals("OIDCLoginModule")
                    && !module.entry().getOptions().containsKey("issuer")) {
                check.add(UpgradeStep.OIDC_ISSUER, module.describe("the option issuer is not set"));
            }
        }
    }

    /** Reads the document, because the parsed configuration already has the built-in settings. */
    private void findRouting() throws IOException {
        var revision = home.configurationFiles().revision();
        var document = Files.exists(revision)
                ? BrokerDocument.parse(
                        ConfigRevision.parse(TextFile.read(revision)).xml())
                : BrokerDocument.read(home.brokerXml(), home.directory());
        var settings = document.addressSettingsOf("#");
        check.add(
                UpgradeStep.ROUTING,
                "these settings for all addresses are missing, and get new defaults",
                Stream.of(
                                "default-address-routing-type",
                                "default-queue-routing-type",
                                "auto-delete-addresses",
                                "auto-delete-queues",
                                "dead-letter-address",
                                "expiry-address")
                        .filter(element -> !settings.contains(element))
                        .toList());
    }

    private void findStompAcceptors() {
        check.add(
                UpgradeStep.STOMP_PREFIXES,
                "these acceptors serve STOMP without stompPrefixes=true",
                configuration.acceptorsWithout("STOMP", "stompPrefixes"));
    }
}
