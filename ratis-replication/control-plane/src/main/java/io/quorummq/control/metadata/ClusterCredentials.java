/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.credential.ClusterCredentialStore;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.credential.CredentialSerials;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.ExternalLogins;
import io.quorummq.core.credential.HashedKey;
import io.quorummq.core.credential.ImplicitAccess;
import io.quorummq.core.credential.StoredKeys;
import io.quorummq.core.file.DurableFile;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.store.FileId;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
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

    private final ClusterFiles files;
    private final ClusterCredentialStore book;
    private final DurableFile copy;
    private final BooleanSupplier enforcesRoles;
    private final Object writing = new Object();
    private volatile String stored;

    /** The rules with which {@link #book} was translated from the stored text; null if that names all access. */
    private volatile @Nullable ImplicitAccess implicit;

    private volatile @Nullable FileId read;
    private volatile boolean haveHashes;
    private volatile Map<String, String> serials;
    private volatile ExternalLogins externalLogins = ExternalLogins.DISABLED;

    /** Computes the new text of the credential file. */
    public interface Edit<E extends Exception> {
        String text() throws E;
    }

    /** Loads the initial credentials of a node on which no credential has more access than its roles grant. */
    public ClusterCredentials(ClusterFiles files, DurableFile copy) {
        this(files, copy, () -> true);
    }

    /**
     * Loads the initial credentials.
     *
     * @param copy the instance's credential file, {@code etc/credential}
     * @param enforcesRoles supplies {@link ImplicitAccess#areRolesEnforced} for the credentials of an earlier release
     */
    public ClusterCredentials(ClusterFiles files, DurableFile copy, BooleanSupplier enforcesRoles) {
        this.files = files;
        this.enforcesRoles = enforcesRoles;
        this.copy = copy;
        var seed = copy.read()
                .orElseThrow(() -> new ConfigurationException(
                        "there are no credentials in " + copy + ": restore the file, or copy it from another node"));
        book = new ClusterCredentialStore(copy.toString(), seed);
        stored = seed;
        serials = CredentialSerials.in(seed);
        findHashes();
    }

    @Override
    public Optional<Credential> find(String secretId) {
        refresh();
        return book.find(secretId);
    }

    @Override
    public String serialOf(String secretId) {
        refresh();
        return serials.getOrDefault(secretId, "");
    }

    @Override
    public List<Credential> allOf(TenantName tenant) {
        return list().stream()
                .filter(credential -> credential.tenant().equals(tenant))
                .toList();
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
     * @param userFiles the names of the files to record as imported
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
        apply(edited(before -> before.withAll(comment, added)));
        LOG.info("Imported users from the Artemis user files: {}", ids);
        return true;
    }

    /** Returns all current credentials. */
    public List<Credential> list() {
        refresh();
        return book.list();
    }

    /** Throws {@link ConfigurationException} if the initial credentials have a user without a grant, or a short key. */
    void requireValidSeed() {
        try {
            book.requireValidSeed();
        } catch (CredentialException e) {
            throw new ConfigurationException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Takes the initial credentials as those of a new cluster, which has no implicit access. */
    synchronized void beginWithNamedAccess() {
        apply(ImplicitAccess.markNamed(book.text()));
    }

    /** Replaces the keys that never sign with verifiers in the text that a new leader is about to replicate. */
    synchronized void hashKeys() {
        apply(changedAll(StoredKeys.batchOfVerifiers(new SecureRandom())));
    }

    /** Returns the rules for access without a role, or empty if the stored roles name all access. */
    public Optional<ImplicitAccess> implicitAccess() {
        refresh();
        return Optional.ofNullable(implicit);
    }

    /** Returns this node's {@link ImplicitAccess#areRolesEnforced}. */
    public boolean enforcesRoles() {
        return enforcesRoles.getAsBoolean();
    }

    /** Returns the stored text. */
    public String text() {
        refresh();
        return stored;
    }

    /** Returns a copy of the stored credentials, whose roles may not name all of their {@link #implicitAccess}. */
    public ClusterCredentialStore stored() {
        // The errors of a change reach remote clients, so they must not name a file.
        return new ClusterCredentialStore("the cluster's credentials", text());
    }

    /** Returns the serialized credentials with one added. Fails if the ID already exists. */
    public String with(Credential added) {
        var text = edited(before -> before.with(added));
        // Access is named from the feature level on at which subscriptions have owners.
        return ImplicitAccess.appliesTo(text)
                ? text
                : CredentialSerials.with(
                        text, added.secretId(), UUID.randomUUID().toString());
    }

    /** Returns the serialized credentials with one changed. Fails if the ID does not exist. */
    public String changed(String secretId, UnaryOperator<Credential> change) {
        return edited(before -> before.changed(secretId, change));
    }

    /** Returns the serialized credentials with the change applied to each. */
    public String changedAll(UnaryOperator<Credential> change) {
        return edited(before -> before.changedAll(change));
    }

    /** Returns the serialized credentials with one removed. Fails if the ID does not exist. */
    public String without(String secretId) {
        return CredentialSerials.without(edited(before -> before.without(secretId)), secretId);
    }

    private String edited(Function<ClusterCredentialStore, String> edit) {
        return ImplicitAccess.storedForm(edit.apply(stored()));
    }

    /** Replaces the replicated file. The edit sees all earlier updates, because each one rewrites the whole file. */
    public <E extends Exception> CompletableFuture<Void> update(LeaderFiles leader, Edit<E> edit)
            throws E, IOException {
        synchronized (writing) {
            leader.sync();
            return leader.replace(ClusterFiles.CREDENTIALS, UTF_8.encode(edit.text()));
        }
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
        var rules = implicit;
        if (rules != null && rules.areRolesEnforced() != enforcesRoles.getAsBoolean()) {
            translateAgain();
        }
    }

    private synchronized void translateAgain() {
        apply(stored);
        updateLocalCopy();
    }

    private void apply(String text) {
        var rules = ImplicitAccess.appliesTo(text) ? currentRules() : null;
        // A user that was created again must never be seen with the serial of its predecessor.
        serials = CredentialSerials.in(text);
        book.replaceBy(
                rules == null
                        ? text
                        : ImplicitAccess.storedForm(
                                rules.translate(new ClusterCredentialStore(copy.toString(), text))));
        stored = text;
        implicit = rules;
        findHashes();
    }

    private ImplicitAccess currentRules() {
        var hasSubstitute = files.text(ClusterFiles.CONFIGURATION)
                .filter(text -> LastLeaderRecord.of(text).foundingLevel() < FeatureLevel.OLDEST)
                .isPresent();
        return new ImplicitAccess(enforcesRoles.getAsBoolean(), hasSubstitute);
    }

    private synchronized void load(FileId version) {
        if (version.equals(read)) {
            return;
        }
        files.text(version).ifPresent(text -> {
            try {
                apply(text);
                updateLocalCopy();
            } catch (CredentialException e) {
                LOG.error(
                        "Failed to load the updated credentials; the previous credentials remain in effect: {}",
                        e.getMessage());
            }
            read = version;
        });
    }

    private void updateLocalCopy() {
        var text = book.text();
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
