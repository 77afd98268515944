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
 * What the disk says about a group's members: those it was formed with, and those of the configuration applied last, or got with
 * another replica's files.
 *
 * <p>Ratis takes the first ones from its user at each start, and writes the second without an fsync of the directory, going on
 * when that fails and when the file cannot be read. A node with an old configuration could elect a leader with a majority that is
 * none any more; so both are checked here.
 */
final class ConfigurationFiles {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationFiles.class);
    private static final String FIRST = "first-members.properties";
    private static final String APPLIED = "raft-meta.conf";
    /** A copy of ours: Ratis puts its own file into place also when it found no room for what is in it. */
    private static final String KEPT = "raft-meta.conf.kept";

    private static final String MEMBER = "member.";

    private ConfigurationFiles() {}

    /** Remembers, durably, with whom the group was formed; nobody for a node that is to be admitted by others. */
    static void writeFirst(Path shardDirectory, Collection<Member> members) throws IOException {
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

    static boolean firstKnown(Path shardDirectory) {
        return Files.exists(shardDirectory.resolve(FIRST));
    }

    static List<Member> first(Path shardDirectory) throws IOException {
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

    /** The configuration last applied; empty before the first, an error where Ratis would silently go on without it. */
    static Optional<List<Member>> applied(Path current) throws IOException {
        restore(current);
        var entry = entry(current.resolve(APPLIED));
        return entry.map(conf -> Members.members(
                ProtoUtils.toRaftPeers(conf.getConfigurationEntry().getPeersList())));
    }

    /**
     * Makes the configuration that Ratis has just written survive a power cut and a full disk. Writes it where Ratis did not: when it
     * failed, or when it wrote an older one meanwhile, which it does on two threads.
     */
    static synchronized void makeDurable(Path current, LogEntryProto configuration) throws IOException {
        if (index(current.resolve(KEPT)) < configuration.getIndex()) {
            SyncedFiles.replace(current.resolve(KEPT), configuration.toByteArray());
        }
        if (index(current.resolve(APPLIED)) < configuration.getIndex()) {
            SyncedFiles.replace(current.resolve(APPLIED), configuration.toByteArray());
        }
        SyncedFiles.syncDirectory(current);
    }

    /** Puts our copy into the place of a file that Ratis has spoilt; without a copy the damage is told by whoever reads the file. */
    private static synchronized void restore(Path current) throws IOException {
        var kept = current.resolve(KEPT);
        if (index(kept) > index(current.resolve(APPLIED))) {
            LOG.warn("Restoring the damaged or outdated file {} from {}", current.resolve(APPLIED), KEPT);
            SyncedFiles.replace(current.resolve(APPLIED), Files.readAllBytes(kept));
            SyncedFiles.syncDirectory(current);
        }
    }

    /** Of the entry in the file; -1 where there is none that can be read. */
    private static long index(Path file) {
        try {
            return entry(file).map(LogEntryProto::getIndex).orElse(-1L);
        } catch (IOException e) {
            LOG.debug("Failed to read a Raft configuration from {}", file, e);
            return -1;
        }
    }

    /** The configuration as the source of a snapshot sends it; empty while there is only the one the group was formed with. */
    static byte[] encode(RaftConfiguration configuration) {
        return configuration.getLogEntryIndex() < 0
                ? new byte[0]
                : LogProtoUtils.toLogEntryProto(configuration, null, configuration.getLogEntryIndex())
                        .toByteArray();
    }

    /**
     * Takes the configuration that came with another replica's files, durably, unless a later one is here. An installation jumps over
     * entries of the log, among which may be a change of members: a node that did not hear of it would take a majority of the
     * old group for one of the new. Only while the group is closed here.
     */
    static void advance(Path current, ByteBuffer configuration) throws IOException {
        if (!configuration.hasRemaining()) {
            return;
        }
        LogEntryProto next;
        try {
            next = LogEntryProto.parseFrom(configuration.duplicate());
        } catch (InvalidProtocolBufferException e) {
            throw new IOException("the Raft configuration received from the snapshot source cannot be read", e);
        }
        makeDurable(current, next);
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
