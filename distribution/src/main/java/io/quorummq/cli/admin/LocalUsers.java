/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.admin;

import io.quorummq.cluster.ClusterConnector;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.configuration.AppliedConfiguration;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.CredentialRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterException;
import io.quorummq.control.protocol.CredentialChange;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.credential.AddressRole;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.credential.CredentialFile;
import io.quorummq.definitions.User;
import io.quorummq.definitions.UserRegistry;
import io.quorummq.replication.identity.IdentityFiles;
import java.nio.file.Files;
import java.util.List;

/**
 * Manages the credentials of an instance for the CLI: in its credential file before the first start, and in the running
 * cluster afterwards.
 */
final class LocalUsers {
    private LocalUsers() {}

    /**
     * Returns the implementation that suits the instance. The credential file only seeds a new cluster, so changing it
     * after the first start would have no effect. A directory without that file, like that of the Helm chart's
     * controller, can only be a client of a cluster.
     */
    static UserRegistry of(InstanceDirectory home, ClusterConnector connector) {
        return !Files.exists(home.credentials())
                        || new IdentityFiles(home.data()).identity().isPresent()
                ? new InCluster(home, connector)
                : new InFile(home, CredentialFile.open(home.credentials()));
    }

    /** Edits the credential file of an instance that has never been started. */
    record InFile(InstanceDirectory home, CredentialFile file) implements UserRegistry {

        @Override
        public List<User> list() {
            return file.list().stream().map(User::of).toList();
        }

        @Override
        public boolean enforcesRoles() {
            return BrokerConfiguration.read(home.brokerXml(), home.directory()).hasPermissions();
        }

        @Override
        public void add(Credential added) {
            if (!added.tenant().isDefault()) {
                throw CredentialException.noTenant(added.tenant());
            }
            if (added.target() != null) {
                throw nearNeedsCluster();
            }
            AddressRole.requireValid(added.roles());
            file.add(added);
        }

        @Override
        public void change(String secretId, CredentialChange change) {
            if (change.roles() != null) {
                AddressRole.requireValid(change.roles());
            }
            if (change.near() != null) {
                throw nearNeedsCluster();
            }
            file.change(secretId, change::applyTo);
        }

        /** Only the running cluster knows its feature level and its tenants. */
        private static CredentialException nearNeedsCluster() {
            return new CredentialException("--near cannot be used before the first start: start the cluster first");
        }

        @Override
        public void remove(String secretId) {
            file.remove(secretId);
        }
    }

    /** Edits the credentials through the running cluster, once the instance has been started. */
    record InCluster(InstanceDirectory home, ClusterConnector connector) implements UserRegistry {

        @Override
        public List<User> list() {
            return call(Call.of(AdminCommands.CREDENTIAL_LIST)).credentials().stream()
                    .map(User::of)
                    .toList();
        }

        @Override
        public boolean enforcesRoles() {
            return AppliedConfiguration.hadPermissionsIn(
                    home.configurationFiles(), BrokerConfiguration.read(home.brokerXml(), home.directory()));
        }

        @Override
        public void add(Credential added) {
            call(AdminCommands.addCredential(added));
        }

        @Override
        public void change(String secretId, CredentialChange change) {
            change.calls(secretId).forEach(this::call);
        }

        @Override
        public void remove(String secretId) {
            call(Call.of(AdminCommands.CREDENTIAL_REMOVE, new CredentialRequest(secretId)));
        }

        private <T> T call(Call<T> call) {
            try (var session = connector.open(home)) {
                return session.client().call(call);
            } catch (ClusterException e) {
                if (e.isRejection()) {
                    throw new CredentialException(String.valueOf(e.getMessage()), e);
                }
                throw e;
            }
        }
    }
}
