/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.file.SyncedFiles;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.NodeAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the files that record a Raft group's members: the initial members, and the configuration that was
 * last applied or received in a snapshot transfer.
 *
 * <p>Ratis gets the initial members from us at every start. It writes the last configuration without an fsync of the
 * directory, and a failed write leaves an empty file. A node with a stale configuration could elect a leader with what
 * is no longer a majority, so this class keeps a durable copy.
 */
final class RaftConfigurationFiles {
    private static final Logger LOG = LoggerFactory.getLogger(RaftConfigurationFiles.class);
    private static final String FIRST = "first-members.properties";
    private static final String APPLIED = "raft-meta.conf";
    /**
     * Our own copy of the configuration. Ratis moves its file into place even if the disk had no space for the
     * contents.
     */
    private static final String KEPT = "raft-meta.conf.kept";

    private static final String BOOTSTRAP = "raft-meta.bootstrap";
    private static final String MEMBER = "member.";

    private RaftConfigurationFiles() {}

    /**
     * Durably records the initial members of the group. The list is empty for a node that will be admitted to an
     * existing group.
     */
    static void writeInitialMembers(Path shardDirectory, Collection<Member> members) throws IOException {
        var text =
                new StringBuilder("# The members this node's group was formed with; none if it was admitted later.\n");
        for (var member : members) {
            text.append(MEMBER)
                    .append(member.id())
                    .append('=')
                    .append(member.address())
                    .append(' ')
                    .append(member.label())
                    .append('\n');
        }
        var file = shardDirectory.resolve(FIRST);
        SyncedFiles.replace(file, text.toString().getBytes(StandardCharsets.UTF_8));
        SyncedFiles.syncDirectory(shardDirectory);
    }

    static boolean hasInitialMembers(Path shardDirectory) {
        return Files.exists(shardDirectory.resolve(FIRST));
    }

    static List<Member> readInitialMembers(Path shardDirectory) throws IOException {
        var file = shardDirectory.resolve(FIRST);
        if (!Files.exists(file)) {
            throw new IOException(
                    file + " is missing: this node cannot determine the initial members of its Raft group");
        }
        var members = new ArrayList<Member>();
        for (var line : Files.readAllLines(file)) {
            if (!line.isBlank() && !line.startsWith("#")) {
                members.add(member(file, line));
            }
        }
        return members;
    }

    private static Member member(Path file, String line) throws IOException {
        var equals = line.indexOf('=');
        var blank = line.indexOf(' ', Math.max(0, equals));
        if (!line.startsWith(MEMBER) || equals < 0 || blank < 0) {
            throw new IOException(file + " has an invalid member line: " + line);
        }
        try {
            var address = NodeAddress.of(line.substring(equals + 1, blank));
            var id = UUID.fromString(line.substring(MEMBER.length(), equals));
            return new Member(id, line.substring(blank + 1), address.host(), address.port());
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " has an invalid member line: " + line, e);
        }
    }

    /**
     * Deletes Ratis' copy of the initial members, which it writes again at the start. A write that failed on a full
     * disk leaves that file empty, and Ratis would never start again.
     */
    static void deleteBootstrap(Path current) throws IOException {
        Files.deleteIfExists(current.resolve(BOOTSTRAP));
    }

    /** Deletes the empty file that a full disk leaves before there is a copy. A log that was never purged has every configuration. */
    static void deleteFailedFirstWrite(Path current, RaftLogValidator.Extent log) throws IOException {
        var file = current.resolve(APPLIED);
        if (log.first() <= 0 && Files.notExists(current.resolve(KEPT)) && Files.exists(file) && Files.size(file) == 0) {
            Files.delete(file);
        }
    }

    /** Throws if Ratis has left its file empty. Only a write that found no space does that; a failed fsync keeps the old file. */
    static void requireLastWriteFitted(Path current) throws IOException {
        var file = current.resolve(APPLIED);
        if (Files.exists(file) && Files.size(file) == 0) {
            throw new IOException(file + ": No space left on device");
        }
    }

    /** Returns the last applied configuration, or empty if none has been applied yet. Throws if the file is unreadable. */
    static Optional<List<Member>> applied(Path current) throws IOException {
        restore(current);
        var entry = entry(current.resolve(APPLIED));
        return entry.map(conf -> RaftPeerConverter.members(
                ProtoUtils.toRaftPeers(conf.getConfigurationEntry().getPeersList())));
    }

    /**
     * Ensures that the configuration that Ratis has just written survives a power failure and a full disk. Writes the
     * file itself if Ratis has since emptied it or written an older configuration, which can happen because it writes
     * from two threads.
     */
    static synchronized void makeDurable(Path current, LogEntryProto configuration) throws IOException {
        for (var file : List.of(current.resolve(KEPT), current.resolve(APPLIED))) {
            var index = index(file);
            if (index < configuration.getIndex()
                    || (index == configuration.getIndex() && !holds(file, configuration))) {
                SyncedFiles.replace(file, configuration.toByteArray());
            }
        }
        SyncedFiles.syncDirectory(current);
    }

    private static boolean holds(Path file, LogEntryProto configuration) throws IOException {
        return entry(file).filter(stored -> isSame(stored, configuration)).isPresent();
    }

    /** Compares as Ratis does. The term is ignored, because a snapshot notice or transfer does not carry it. */
    private static boolean isSame(LogEntryProto one, LogEntryProto other) {
        return LogProtoUtils.toRaftConfiguration(one).equals(LogProtoUtils.toRaftConfiguration(other));
    }

    /** Returns the index of the configuration in our own copy, or -1 if there is none. */
    static long keptIndex(Path current) {
        return index(current.resolve(KEPT));
    }

    /**
     * Handles a committed data entry at the index of our copy, which proves that the copy was never committed. If Ratis
     * has since written a configuration with a lower index, that one replaces the copy. Otherwise the copy would be
     * restored over it at the next start, when the log may no longer show the conflict.
     */
    static synchronized void discardUncommitted(Path current, long dataIndex) throws IOException {
        var applied = index(current.resolve(APPLIED));
        if (keptIndex(current) == dataIndex && applied >= 0 && applied < dataIndex) {
            SyncedFiles.replace(current.resolve(KEPT), Files.readAllBytes(current.resolve(APPLIED)));
            SyncedFiles.syncDirectory(current);
        }
    }

    /**
     * Replaces the stored configuration if the log has a different entry at its index, and returns whether it did. Such
     * a configuration came from a snapshot notice or transfer. The log must continue from the replicated state, so that
     * no entry was skipped and the log determines the members, as it would have without the notice. The log itself is
     * never changed, because it may be the newer of the two.
     *
     * <p>Ratis' file is changed last, so the conflict is found again after a crash.
     *
     * @param appliedIndex the last entry in the replicated state
     */
    static synchronized boolean resolveConflict(Path current, RaftLogValidator.Extent log, long appliedIndex)
            throws IOException {
        var stored = entry(current.resolve(APPLIED)).orElse(null);
        if (stored == null || !log.contains(stored.getIndex())) {
            return false;
        }
        var logged = log.configurations().get(stored.getIndex());
        if (logged != null && isSame(stored, logged)) {
            return false;
        }
        LOG.warn(
                "Replacing the Raft configuration in {} because the log has a different entry at index {}",
                current.resolve(APPLIED),
                stored.getIndex());
        store(current, replacement(stored, log, appliedIndex));
        return true;
    }

    /**
     * Moves the stored configuration to just before the log if an append could otherwise leave the node without any
     * configuration, and returns whether it did. Ratis forgets all configurations from the first entry of an append
     * onward. If the applied one has been purged, it would then use the initial members, which may all have been
     * replaced.
     *
     * @param log the log, which must be empty or continue from the replicated state
     * @param appliedIndex the last entry in the replicated state
     */
    static synchronized boolean moveBeforeLog(Path current, RaftLogValidator.Extent log, long appliedIndex)
            throws IOException {
        var stored = entry(current.resolve(APPLIED)).orElse(null);
        var beforeLog = log.isEmpty() ? appliedIndex : log.first() - 1;
        if (stored == null
                || beforeLog < 0
                || stored.getIndex() <= appliedIndex
                || log.configurations().floorKey(appliedIndex) != null) {
            return false;
        }
        // Only an applied entry is stored with its term. It is committed, so no append replaces it.
        if (stored.getTerm() > 0 && log.contains(stored.getIndex())) {
            return false;
        }
        LOG.info("Moving the Raft configuration at index {} to index {}, before the log", stored.getIndex(), beforeLog);
        store(current, Optional.of(stored.toBuilder().setIndex(beforeLog).build()));
        return true;
    }

    private static void store(Path current, Optional<LogEntryProto> replacement) throws IOException {
        for (var file : List.of(current.resolve(KEPT), current.resolve(APPLIED))) {
            if (replacement.isPresent()) {
                SyncedFiles.replace(file, replacement.get().toByteArray());
            } else {
                Files.deleteIfExists(file);
            }
            SyncedFiles.syncDirectory(current);
        }
    }

    /**
     * Returns the last applied configuration, or empty if that is the initial one. If it has been purged from the log,
     * the stored configuration is moved to just before the log, where every configuration in the log overrides it. The
     * initial members are no substitute, because they may all have been replaced.
     */
    private static Optional<LogEntryProto> replacement(
            LogEntryProto stored, RaftLogValidator.Extent log, long appliedIndex) {
        var applied = log.configurations().floorEntry(appliedIndex);
        if (applied != null) {
            return Optional.of(applied.getValue());
        }
        return log.first() == 0
                ? Optional.empty()
                : Optional.of(stored.toBuilder().setIndex(log.first() - 1).build());
    }

    /**
     * Replaces a configuration file that Ratis has corrupted with our copy. If there is no copy, the damage is reported
     * when the file is read.
     */
    private static synchronized void restore(Path current) throws IOException {
        var kept = current.resolve(KEPT);
        if (index(kept) > index(current.resolve(APPLIED))) {
            LOG.warn("Restoring the damaged or outdated file {} from {}", current.resolve(APPLIED), KEPT);
            SyncedFiles.replace(current.resolve(APPLIED), Files.readAllBytes(kept));
            SyncedFiles.syncDirectory(current);
        }
    }

    /** Returns the index of the entry in the file, or -1 if the file has no readable entry. */
    private static long index(Path file) {
        try {
            return entry(file).map(LogEntryProto::getIndex).orElse(-1L);
        } catch (IOException e) {
            LOG.debug("Failed to read a Raft configuration from {}", file, e);
            return -1;
        }
    }

    /**
     * Encodes the configuration for the source of a snapshot transfer to send. The result is empty while the group
     * still has its initial configuration.
     */
    static byte[] encode(RaftConfiguration configuration) {
        return configuration.getLogEntryIndex() < 0
                ? new byte[0]
                : LogProtoUtils.toLogEntryProto(configuration, null, configuration.getLogEntryIndex())
                        .toByteArray();
    }

    /**
     * Durably replaces the stored configuration with the one received in a snapshot transfer. A transfer skips log
     * entries, which may include a membership change. A node that missed the change would mistake a majority of the old
     * group for a majority of the new one.
     *
     * <p>The stored configuration is replaced even if its index is higher, because it may come from a snapshot notice
     * and never have been committed. No committed configuration is lost: the source knows those up to the snapshot, and
     * later ones are read from the log.
     *
     * <p>A configuration that follows the snapshot is stored at the snapshot's index. Otherwise Ratis would discard it
     * at the next append and use the initial members.
     */
    static synchronized void adoptTransferred(Path current, ByteBuffer configuration, long snapshotIndex)
            throws IOException {
        if (!configuration.hasRemaining()) {
            return;
        }
        LogEntryProto next;
        try {
            next = LogEntryProto.parseFrom(configuration.duplicate());
        } catch (InvalidProtocolBufferException e) {
            throw new IOException(
                    "the Raft configuration received from the snapshot source cannot be read,"
                            + " so the snapshot cannot be installed",
                    e);
        }
        var bytes = next.toBuilder()
                .setIndex(Math.min(next.getIndex(), snapshotIndex))
                .build()
                .toByteArray();
        SyncedFiles.replace(current.resolve(KEPT), bytes);
        SyncedFiles.replace(current.resolve(APPLIED), bytes);
        SyncedFiles.syncDirectory(current);
    }

    private static Optional<LogEntryProto> entry(Path file) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try (var in = Files.newInputStream(file)) {
            var entry = LogEntryProto.parseFrom(in);
            if (!entry.hasConfigurationEntry()) {
                throw new IOException(file + " is damaged: it holds no configuration");
            }
            return Optional.of(entry);
        } catch (IOException e) {
            throw new IOException("the configuration in " + file + " cannot be read: " + e.getMessage(), e);
        }
    }
}
