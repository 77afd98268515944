/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.metadata;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.credential.Administrators;
import io.quorummq.core.credential.ClusterCredentialStore;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.ExternalLogins;
import io.quorummq.core.credential.HashedKey;
import io.quorummq.core.file.DurableFile;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.replication.store.FileId;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's replicated credentials. Until the first leader has written them, the instance's initial credentials
 * apply. The instance's credential file is kept up to date, because CLI commands use it to log in.
 */
public final class ClusterCredentials implements Credentials {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterCredentials.class);

    private static final int NAMED_MAX = 20;
    private final ClusterFiles files;
    private final ClusterCredentialStore book;
    private final DurableFile copy;
    private volatile @Nullable FileId read;
    private volatile boolean haveHashes;
    private volatile ExternalLogins externalLogins = ExternalLogins.DISABLED;
    private boolean isToldWhoNeedsNoRole;

    /**
     * Loads the initial credentials.
     *
     * @param copy the instance's credential file, {@code etc/credential}
     */
    public ClusterCredentials(ClusterFiles files, DurableFile copy) {
        this.files = files;
        this.copy = copy;
        var seed = copy.read()
                .orElseThrow(() -> new ConfigurationException(
                        "there are no credentials in " + copy + ": restore the file, or copy it from another node"));
        book = new ClusterCredentialStore(copy.toString(), seed);
        findHashes();
    }

    @Override
    public Optional<Credential> find(String secretId) {
        refresh();
        return book.find(secretId);
    }

    @Override
    public Optional<Credential> anyOf(TenantName tenant) {
        return list().stream()
                .filter(credential -> credential.tenant().equals(tenant))
                .findFirst();
    }

    @Override
    public Administrators administrators() {
        // A replica that does not have the record yet applies the stricter rule.
        return files.text(ClusterFiles.CONFIGURATION)
                .filter(text -> LastLeaderRecord.of(text).foundingLevel() < FeatureLevel.FOUNDING_LEVEL)
                .map(upgraded -> Administrators.ofUpgraded(list()))
                .orElse(Administrators.BY_ROLE);
    }

    @Override
    public boolean haveHashes() {
        refresh();
        return haveHashes;
    }

    @Override
    public ExternalLogins externalLogins() {
        return externalLogins;
    }

    /** Enables external logins, which themselves need these credentials. Must be called before any client is served. */
    public void enable(ExternalLogins logins) {
        externalLogins = logins;
    }

    /** Scans the credentials once per change, because the gateway of a sharded cluster asks for every connection. */
    private void findHashes() {
        haveHashes = book.list().stream()
                .flatMap(credential -> credential.keys().stream())
                .anyMatch(HashedKey::isHashed);
    }

    /**
     * Imports the users of an Artemis instance. This happens only once per cluster; afterwards they are ordinary
     * credentials.
     *
     * @param userFiles the names of the files to record as imported; empty if the feature level does not allow it
     * @return whether any users were imported
     */
    synchronized boolean importUsers(List<Credential> users, List<String> userFiles) {
        refresh();
        var added = users.stream()
                .filter(user -> book.find(user.secretId()).isEmpty())
                .toList();
        if (added.isEmpty()) {
            return false;
        }
        var ids = added.stream().map(Credential::secretId).collect(Collectors.joining(", "));
        if (UserImportComment.in(book.text()).isPresent()) {
            LOG.warn(
                    "The Artemis user files contain users that the cluster does not know, but these"
                            + " files are imported only once. Add the users with 'quorummq credential add', or"
                            + " remove them from the files: {}",
                    ids);
            return false;
        }
        var comment = UserImportComment.of(userFiles).line();
        // Apply the change locally right away, for clients that connect before it is replicated.
        book.replaceBy(book.withAll(comment, added));
        findHashes();
        LOG.info("Imported users from the Artemis user files: {}", ids);
        return true;
    }

    /**
     * Returns whether the cluster has imported a user file, even if its users were removed since.
     *
     * @param userFile the result of {@code ArtemisUsers.nameOf}
     */
    public boolean hasImported(String userFile) {
        return UserImportComment.isRecorded(userFile, text());
    }

    /** Returns all current credentials. */
    public List<Credential> list() {
        refresh();
        return book.list();
    }

    /**
     * Logs a one-time warning about credentials without roles. They were created before permissions were configured and
     * are unrestricted, which would otherwise go unnoticed.
     */
    public synchronized void warnAboutUnrestrictedCredentials() {
        var unlimited = list().stream()
                .filter(credential -> credential.roles() == null)
                .map(Credential::secretId)
                .toList();
        if (!unlimited.isEmpty() && !isToldWhoNeedsNoRole) {
            isToldWhoNeedsNoRole = true;
            LOG.warn(
                    "broker.xml has <security-settings>, but {} will have unrestricted access until"
                            + " roles are assigned with 'quorummq credential set ID --role ROLE': {}",
                    unlimited.size() == 1 ? "one credential" : unlimited.size() + " credentials",
                    String.join(", ", unlimited.subList(0, Math.min(unlimited.size(), NAMED_MAX))));
        }
    }

    /** Returns the credentials that the first leader replicates. A seed without an administrator gets one. */
    String textOfNewCluster() {
        var first = Administrators.ofUpgraded(book.list()).substitute();
        return first == null
                ? book.text()
                : book.changed(first, seed -> seed.withRoles(List.of(Credential.ADMINISTRATOR)));
    }

    /** Returns the serialized credentials. */
    public String text() {
        refresh();
        return book.text();
    }

    /** Returns the serialized credentials with one added. Fails if the ID already exists. */
    public String with(Credential added) {
        refresh();
        return book.with(added);
    }

    /** Returns the serialized credentials with one changed. Fails if the ID does not exist. */
    public String changed(String secretId, UnaryOperator<Credential> change) {
        refresh();
        return book.changed(secretId, change);
    }

    /** Returns the serialized credentials with one removed. Fails if the ID does not exist. */
    public String without(String secretId) {
        refresh();
        return book.without(secretId);
    }

    /**
     * Registers a listener that {@link #poll} calls with the ID of each credential that was removed or has lost a key
     * or a role.
     */
    public void onRemoved(Consumer<String> listener) {
        book.onRemoved(listener);
    }

    /** Checks for changes and notifies the listeners of removals. */
    public void poll() {
        refresh();
        book.notifyRemoved();
    }

    /** Reloads the credentials if the replicated file has changed. Otherwise this costs only an in-memory lookup. */
    private void refresh() {
        var now = files.version(ClusterFiles.CREDENTIALS);
        if (now.isPresent() && !now.get().equals(read)) {
            load(now.get());
        }
    }

    private synchronized void load(FileId version) {
        if (version.equals(read)) {
            return;
        }
        files.text(version).ifPresent(text -> {
            try {
                book.replaceBy(text);
                findHashes();
                updateLocalCopy(text);
            } catch (CredentialException e) {
                LOG.error(
                        "Failed to load the updated credentials; the previous credentials remain in effect: {}",
                        e.getMessage());
            }
            read = version;
        });
    }

    private void updateLocalCopy(String text) {
        try {
            if (!copy.read().equals(Optional.of(text))) {
                copy.write(text);
            }
        } catch (ConfigurationException e) {
            LOG.warn(
                    "The cluster's credentials are in effect, but the local copy {} could not be updated: {}",
                    copy,
                    e.getMessage());
        }
    }
}
