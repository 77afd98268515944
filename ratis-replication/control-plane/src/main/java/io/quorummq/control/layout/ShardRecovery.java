/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.layout;

import io.quorummq.replication.identity.Member;
import io.quorummq.replication.store.Generation;
import java.util.List;
import java.util.UUID;

/**
 * An operator's decision to continue a data shard that has lost its majority, as a new Raft group of one replica. All
 * replicas of earlier generations are abandoned.
 *
 * @param founder the node that gets the replica, with its peer endpoint and the replica's UUID
 * @param node the UUID of that node in shard 0
 * @param origin {@value #REPLICA}, {@value #EMPTY}, or the absolute path of a backup on that node
 */
public record ShardRecovery(Generation generation, Member founder, UUID node, String origin) {
    public static final String REPLICA = "replica";
    public static final String EMPTY = "empty";

    private static final int WORDS = 4;

    public ShardRecovery {
        if (origin.isEmpty() || origin.lines().count() > 1 || !origin.strip().equals(origin)) {
            throw new IllegalArgumentException("the path of the backup must be one line without surrounding spaces");
        }
    }

    static ShardRecovery parse(String text) {
        var words = text.split(" ", WORDS);
        if (words.length < WORDS) {
            throw new IllegalArgumentException("a recovery has " + WORDS + " parts");
        }
        return new ShardRecovery(
                new Generation(Integer.parseInt(words[0])),
                MemberListFormat.parse(words[1]).get(0),
                UUID.fromString(words[2]),
                words[3]);
    }

    String text() {
        return generation + " " + MemberListFormat.text(List.of(founder)) + " " + node + " " + origin;
    }
}
