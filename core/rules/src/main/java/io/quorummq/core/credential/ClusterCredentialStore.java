/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's copy of the cluster's credentials. They are held as one text in the format of a credential file, which is
 * replaced as a whole. Thread-safe.
 */
public final class ClusterCredentialStore implements Credentials {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterCredentialStore.class);

    private final String source;
    private final List<Consumer<String>> removalListeners = new CopyOnWriteArrayList<>();
    private final Set<String> removed = new LinkedHashSet<>();
    private volatile CredentialLines lines;

    /**
     * Parses the text, and throws {@link CredentialException} if it is malformed.
     *
     * @param source the name of the text in error messages
     */
    public ClusterCredentialStore(String source, String text) {
        this.source = source;
        lines = read(text);
    }

    @Override
    public Optional<Credential> find(String secretId) {
        return Optional.ofNullable(lines.byId().get(secretId));
    }

    /** Returns all credentials in the order in which they appear in the text. */
    public List<Credential> list() {
        return List.copyOf(lines.byId().values());
    }

    /** Returns the current text, including comments. */
    public String text() {
        return text(lines);
    }

    /** Returns the text with the credential added, without changing this instance. Throws if the ID already exists. */
    public String with(Credential added) {
        return text(lines.with(added));
    }

    /**
     * Returns the text with the credentials added below a comment, without changing this instance. Throws if an ID
     * already exists.
     */
    public String withAll(String comment, List<Credential> added) {
        return text(lines.withAll(comment, added));
    }

    /**
     * Returns the text with the change applied to one credential, without changing this instance. Throws if the ID does
     * not exist.
     */
    public String changed(String secretId, UnaryOperator<Credential> change) {
        return text(lines.changed(secretId, change));
    }

    /** Returns the text with the change applied to every credential, without changing this instance. */
    public String changedAll(UnaryOperator<Credential> change) {
        return text(lines.changedAll(change));
    }

    /** Throws {@link CredentialException} unless every line names its roles and has keys that a new cluster accepts. */
    public void requireValidSeed() {
        lines.requireRoles();
        list().forEach(user -> user.keys().forEach(key -> NewKeys.checked(user.secretId(), key)));
    }

    /**
     * Returns the text with one credential removed, without changing this instance. Throws if the ID does not exist.
     */
    public String without(String secretId) {
        return text(lines.without(secretId));
    }

    /** Replaces the text. If the new text is malformed, throws and keeps the old one. */
    public synchronized void replaceBy(String text) {
        var next = read(text);
        for (var credential : lines.byId().values()) {
            if (!next.includes(credential)) {
                removed.add(credential.secretId());
            }
        }
        lines = next;
    }

    /**
     * Registers a listener that {@link #notifyRemoved} calls with the ID of each credential that was removed or has lost
     * a key or a role.
     */
    public void onRemoved(Consumer<String> listener) {
        removalListeners.add(listener);
    }

    /** Notifies the listeners of the credentials that were removed or restricted since the last call. */
    public void notifyRemoved() {
        List<String> gone;
        synchronized (this) {
            gone = List.copyOf(removed);
            removed.clear();
        }
        for (var secretId : gone) {
            for (var listener : removalListeners) {
                try {
                    listener.accept(secretId);
                } catch (RuntimeException e) {
                    LOG.error(
                            "A listener failed to process the removal of credential {}; connections that use it may still be open",
                            secretId,
                            e);
                }
            }
        }
    }

    private CredentialLines read(String text) {
        return new CredentialLines(source, text.lines().toList());
    }

    private static String text(CredentialLines lines) {
        return String.join("\n", lines.lines()) + "\n";
    }
}
