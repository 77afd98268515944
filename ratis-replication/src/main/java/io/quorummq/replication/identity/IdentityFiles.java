/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.identity;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/**
 * Reads and writes the small files in a node's data directory that record its identity. Every change is durable when
 * its method returns.
 */
public final class IdentityFiles {
    /** The initial state of a node that was not restored from a backup. */
    static final String WITH_NOTHING = "nothing";

    private static final int FORMING_VERSION = 1;
    private static final String BEGINS = "begins";
    private static final String UUID_KEY = "node.uuid";
    private static final String NONCE = "nonce";

    private final Path data;
    private final DurableFile token;
    private final DurableFile identity;
    private final DurableFile forming;
    private final DurableFile restored;

    /**
     * The random nonce with which a member is being formed. It distinguishes a retry from a second incarnation of the
     * member.
     */
    record FormationNonce(UUID member, UUID nonce) {}

    public IdentityFiles(Path data) {
        this.data = data;
        token = new DurableFile(data.resolve("bootstrap.properties"));
        identity = new DurableFile(data.resolve("member.properties"));
        forming = new DurableFile(data.resolve("forming"));
        restored = new DurableFile(data.resolve("restored.properties"));
    }

    public Path data() {
        return data;
    }

    public Optional<BootstrapToken> token() {
        return token.read().map(text -> BootstrapToken.parse(token.toString(), text));
    }

    /** Writes the bootstrap token, replacing any existing one. */
    public void write(BootstrapToken made) {
        token.write(made.text());
    }

    public Optional<MemberIdentity> identity() {
        return identity.read().map(text -> MemberIdentity.parse(identity.toString(), text));
    }

    /** Writes the identity, replacing any existing one. */
    public void write(MemberIdentity earned) {
        identity.write(earned.text());
    }

    /**
     * Records that the files of a node that is not yet formed were restored from a backup with the given state hash.
     */
    public void markRestored(String hash) {
        var values = KeyValueParser.ofVersion(FORMING_VERSION);
        values.put(BEGINS, hash);
        restored.write(KeyValueParser.text("", values));
    }

    /** Forms this node without asking the others. The token's UUIDs must be new, and be given to each node only once. */
    public void formWith(BootstrapToken unused) {
        write(MemberIdentity.formedBy(unused));
    }

    /** Undoes {@link #restored}, because the restored files are about to be deleted. */
    public void clearRestored() {
        restored.delete();
    }

    /** Returns the hash of this node's initial files, or {@value #WITH_NOTHING}. */
    String initialStateHash() {
        return restored.read()
                .map(text -> {
                    var values = KeyValueParser.parse(restored.toString(), text).upToVersion(FORMING_VERSION);
                    var hash = values.text(BEGINS);
                    values.rejectUnknownKeys();
                    return hash;
                })
                .orElse(WITH_NOTHING);
    }

    /** Returns whether the data directory contains replica files that were not restored for a new cluster. */
    boolean holdsUnknownShards() {
        return holdsShards() && !restored.exists();
    }

    /** Returns whether the data directory contains replica files. Empty directories do not count. */
    public boolean holdsShards() {
        try (var shards = Files.newDirectoryStream(data, "shard-*")) {
            for (var shard : shards) {
                try (var files = Files.walk(shard)) {
                    if (files.anyMatch(Files::isRegularFile)) {
                        return true;
                    }
                }
            }
            return false;
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            throw new ConfigurationException("cannot read " + data + ": " + e, e);
        }
    }

    Path tokenPath() {
        return token.path();
    }

    Path identityPath() {
        return identity.path();
    }

    DurableFile formedMembers() {
        return new DurableFile(data.resolve("formed-members"));
    }

    Optional<FormationNonce> forming() {
        return forming.read().map(text -> {
            var values = KeyValueParser.parse(forming.toString(), text).upToVersion(FORMING_VERSION);
            var begun = new FormationNonce(values.uuid(UUID_KEY), values.uuid(NONCE));
            values.rejectUnknownKeys();
            return begun;
        });
    }

    void write(FormationNonce begun) {
        var values = KeyValueParser.ofVersion(FORMING_VERSION);
        values.put(UUID_KEY, begun.member().toString());
        values.put(NONCE, begun.nonce().toString());
        forming.write(KeyValueParser.text("", values));
    }

    /** Deletes the token and the formation nonce, which are no longer needed once the node has an identity. */
    void dropToken() {
        token.delete();
        forming.delete();
    }
}
