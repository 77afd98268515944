/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.layout;

import io.quorummq.core.LineSanitizer;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.NodeAddress;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;

/** The text form of a list of members: {@code LABEL/UUID/HOST:PORT} for each, separated by spaces. */
public final class MemberListFormat {
    private static final int SHOWN_CHARACTERS_MAX = 80;

    private MemberListFormat() {}

    public static String text(List<Member> members) {
        return members.stream()
                .map(member -> member.label() + "/" + member.id() + "/" + member.address())
                .collect(Collectors.joining(" "));
    }

    /** Parses at least one member, or throws {@link IllegalArgumentException}. */
    public static List<Member> parse(String text) {
        return Arrays.stream(text.split(" ", -1)).map(MemberListFormat::member).toList();
    }

    private static Member member(String word) {
        var parts = word.split("/", -1);
        if (parts.length != 3) {
            throw new IllegalArgumentException("invalid member '" + LineSanitizer.of(word, SHOWN_CHARACTERS_MAX) + "'");
        }
        var address = NodeAddress.of(parts[2]);
        return new Member(UUID.fromString(parts[1]), parts[0], address.host(), address.port());
    }
}
