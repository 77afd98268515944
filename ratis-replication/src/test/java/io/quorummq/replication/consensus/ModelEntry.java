/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.identity.Member;
import io.quorummq.replication.store.LogPosition;
import java.util.ArrayDeque;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;

/**
 * A model of a log entry that links to its predecessor, and therefore also represents the whole log that ends with it.
 */
final class ModelEntry {
    private static final ClientId CLIENT = ClientId.randomId();

    private final LogPosition position;
    private final ModelEntry previous;
    private final ModelEntry configuration;
    private final List<Member> members;

    private ModelEntry(LogPosition position, ModelEntry previous, List<Member> members) {
        this.position = position;
        this.previous = previous;
        this.members = members;
        configuration = members == null ? previous.configuration : this;
    }

    static ModelEntry emptyLog(List<Member> members) {
        return new ModelEntry(LogPosition.START, null, members);
    }

    ModelEntry append(long term) {
        return new ModelEntry(new LogPosition(term, index() + 1), this, null);
    }

    ModelEntry appendConfiguration(long term, List<Member> newMembers) {
        return new ModelEntry(new LogPosition(term, index() + 1), this, newMembers);
    }

    LogPosition position() {
        return position;
    }

    long term() {
        return position.term();
    }

    long index() {
        return position.index();
    }

    /** Returns the latest configuration entry in this log. */
    ModelEntry configuration() {
        return configuration;
    }

    List<Member> members() {
        return configuration.members;
    }

    /** Returns the entry's payload, which is empty for a configuration entry. */
    String payload() {
        return members == null ? "entry " + this : "";
    }

    /** Returns this log without the entries after an index. */
    ModelEntry upTo(long lastIndex) {
        var entry = this;
        while (entry.index() > lastIndex && entry.previous != null) {
            entry = entry.previous;
        }
        return entry;
    }

    boolean contains(ModelEntry other) {
        return upTo(other.index()) == other;
    }

    ModelEntry commonPrefix(ModelEntry other) {
        var mine = upTo(other.index());
        var theirs = other.upTo(index());
        while (mine != theirs) {
            mine = mine.previous;
            theirs = theirs.previous;
        }
        return mine;
    }

    /** Compares two logs in the way that Raft prescribes for votes. */
    boolean isAtLeastAsUpToDateAs(ModelEntry other) {
        return term() == other.term() ? index() >= other.index() : term() > other.term();
    }

    List<ModelEntry> entriesAfter(ModelEntry prefix) {
        var entries = new ArrayDeque<ModelEntry>();
        for (var entry = this; entry != prefix; entry = entry.previous) {
            entries.addFirst(entry);
        }
        return List.copyOf(entries);
    }

    /** Returns the entry's term and index. Ratis encodes the end of an empty log as term 0 and index 0. */
    TermIndexProto termIndex() {
        return TermIndexProto.newBuilder()
                .setTerm(term())
                .setIndex(Math.max(0, index()))
                .build();
    }

    static LogPosition positionOf(TermIndexProto termIndex) {
        return termIndex.getTerm() == 0
                ? LogPosition.START
                : new LogPosition(termIndex.getTerm(), termIndex.getIndex());
    }

    LogEntryProto toProto() {
        var entry = LogEntryProto.newBuilder().setTerm(term()).setIndex(index());
        if (members == null) {
            entry.setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                    .setClientId(CLIENT.toByteString())
                    .setCallId(term() << 32 | index())
                    .setLogData(ByteString.copyFromUtf8(payload())));
        } else {
            entry.setConfigurationEntry(RaftConfigurationProto.newBuilder()
                    .addAllPeers(ProtoUtils.toRaftPeerProtos(RaftPeerConverter.peers(members))));
        }
        return entry.build();
    }

    @Override
    public String toString() {
        return term() + "/" + index();
    }
}
