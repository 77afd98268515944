/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialBook;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.credential.Credentials;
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
 * The cluster's credentials as replicated; before the first leader has written them, those the home was made with. The home's file
 * follows, for the commands that log in by it.
 */
final class ClusterCredentials implements Credentials {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterCredentials.class);

    private static final int NAMED_MAX = 20;
    /** A comment in the cluster's text. */
    private static final String TAKEN_OVER = "taken over from artemis-users.properties";

    private final ClusterFiles files;
    private final CredentialBook book;
    private final DurableFile copy;
    private volatile @Nullable FileId read;
    private boolean isToldWhoNeedsNoRole;

    /** @param copy the home's file, {@code etc/credential} */
    ClusterCredentials(ClusterFiles files, DurableFile copy) {
        this.files = files;
        this.copy = copy;
        var seed = copy.read()
                .orElseThrow(() -> new ConfigurationException(
                        "there are no credentials in " + copy + ": restore the file, or copy it from another node"));
        book = new CredentialBook(copy.toString(), seed);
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
    public boolean haveHashes() {
        return list().stream().flatMap(credential -> credential.keys().stream()).anyMatch(HashedKey::isHashed);
    }

    /**
     * Takes over the users of an Artemis instance, once for the cluster: from then on they are credentials like others.
     *
     * @return whether there were any to take over
     */
    synchronized boolean takeOver(List<Credential> users) {
        refresh();
        var added = users.stream()
                .filter(user -> book.find(user.secretId()).isEmpty())
                .toList();
        if (added.isEmpty()) {
            return false;
        }
        var ids = added.stream().map(Credential::secretId).collect(Collectors.joining(", "));
        if (book.text().contains(TAKEN_OVER)) {
            LOG.warn(
                    "The Artemis user files contain users that the cluster does not know, but these"
                            + " files are imported only once. Add the users with 'quorummq credential add', or"
                            + " remove them from the files: {}",
                    ids);
            return false;
        }
        // at once, for those who connect before it is replicated
        book.replaceBy(book.withAll(TAKEN_OVER, added));
        LOG.info("Imported users from the Artemis user files: {}", ids);
        return true;
    }

    /** All of them, as of now. */
    List<Credential> list() {
        refresh();
        return book.list();
    }

    /** Once: credentials from before there were permissions bind nobody, and nothing else would say so. */
    synchronized void tellWhoNeedsNoRole() {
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

    /** What the first leader writes into the cluster's file. */
    String text() {
        refresh();
        return book.text();
    }

    /** What the text would be with one more; refuses an id that exists. */
    String with(Credential added) {
        refresh();
        return book.with(added);
    }

    /** What the text would be with one changed; refuses an id that does not exist. */
    String changed(String secretId, UnaryOperator<Credential> change) {
        refresh();
        return book.changed(secretId, change);
    }

    /** What the text would be without one; refuses an id that does not exist. */
    String without(String secretId) {
        refresh();
        return book.without(secretId);
    }

    /** The listener gets each id that is gone, or has lost a key or a role, from {@link #poll}. */
    void onRemoved(Consumer<String> listener) {
        book.onRemoved(listener);
    }

    /** Looks for changes and tells what is gone. */
    void poll() {
        refresh();
        book.tellRemoved();
    }

    /** A look into a table in memory, unless the file is another one than at the last look. */
    private void refresh() {
        var now = files.version(ClusterFiles.CREDENTIALS);
        if (now.isPresent() && !now.get().equals(read)) {
            take(now.get());
        }
    }

    private synchronized void take(FileId version) {
        if (version.equals(read)) {
            return;
        }
        files.text(version).ifPresent(text -> {
            try {
                book.replaceBy(text);
                keep(text);
            } catch (CredentialException e) {
                LOG.error(
                        "Failed to load the updated credentials; the previous credentials remain in effect: {}",
                        e.getMessage());
            }
            read = version;
        });
    }

    private void keep(String text) {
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
