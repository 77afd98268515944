/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.layout;

import io.quorummq.core.LineSanitizer;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.identity.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A change of a data shard's members that the planner has decided and the shard's leader carries out.
 *
 * @param from the member that leaves the shard, if any
 * @param to the node that gets a replica, if any, with its UUID and endpoint as a member of shard 0
 * @param replica the UUID of the new replica. It has never been used, because the node may have voted in the shard before
 */
public record ReplicaMove(int shard, Optional<Member> from, Optional<Member> to, UUID replica, String reason) {
    private static final String NONE = "-";
    private static final int WORDS = 5;
    private static final int REASON_CHARACTERS_MAX = 200;

    public ReplicaMove {
        reason = LineSanitizer.of(reason, REASON_CHARACTERS_MAX);
    }

    /** Parses the form that {@link #text} returns, or throws {@link IllegalArgumentException}. */
    public static ReplicaMove parse(String text) {
        var words = text.split(" ", WORDS);
        if (words.length != WORDS) {
            throw new IllegalArgumentException("invalid move '" + LineSanitizer.of(text, REASON_CHARACTERS_MAX) + "'");
        }
        return new ReplicaMove(
                Integer.parseInt(words[0]), member(words[1]), member(words[2]), UUID.fromString(words[3]), words[4]);
    }

    private static Optional<Member> member(String word) {
        return word.equals(NONE)
                ? Optional.empty()
                : Optional.of(MemberListFormat.parse(word).get(0));
    }

    /** Returns the stored form, which is one line with the components in order. */
    public String text() {
        return shard + " " + text(from) + " " + text(to) + " " + replica + " " + reason;
    }

    private static String text(Optional<Member> member) {
        return member.map(List::of).map(MemberListFormat::text).orElse(NONE);
    }

    /** Returns whether the node with the given UUID gets the new replica. */
    public boolean isTo(UUID node) {
        return to.filter(target -> target.id().equals(node)).isPresent();
    }

    public boolean isFrom(String label) {
        return from.filter(source -> source.label().equals(label)).isPresent();
    }

    /** Returns the member that joins the shard, if any. */
    public Optional<Member> addedMember() {
        return to.map(node ->
                new Member(replica, node.label(), node.host(), ReplicationSettings.shardPort(node.port(), shard)));
    }

    /** Returns the shard's members after the move, or empty if it has been made or was planned for other members. */
    public Optional<List<Member>> applyTo(List<Member> members) {
        var next = new ArrayList<>(members);
        if (from.isPresent() && !next.remove(from.get())) {
            return Optional.empty();
        }
        if (to.isPresent()
                && next.stream()
                        .anyMatch(member -> member.label().equals(to.get().label()))) {
            return Optional.empty();
        }
        addedMember().ifPresent(next::add);
        return Optional.of(next);
    }

    /** Describes the move for a log message. */
    public String description() {
        var source = from.map(Member::label);
        var target = to.map(Member::label);
        if (source.isPresent() && target.isPresent()) {
            return "the replica of shard " + shard + " moves from " + source.get() + " to " + target.get();
        }
        return target.map(node -> "shard " + shard + " gets a replica on " + node)
                .orElseGet(() -> "shard " + shard + " loses its replica on " + source.orElseThrow());
    }
}
