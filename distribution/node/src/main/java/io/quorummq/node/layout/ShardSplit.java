/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.layout;

import io.quorummq.cluster.SplitStep;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.replication.identity.Member;
import java.util.List;

/**
 * The move of one tenant from the source shard to a new shard, the target.
 *
 * @param number increases with every split of the cluster, so that a shard can recognize one that it has already decided
 * @param founders the nodes that copy the files and form the new shard, with their peer endpoints
 * @param reason why the split was cancelled, or empty
 */
public record ShardSplit(
        long number, TenantName tenant, int source, int target, SplitStep step, List<Member> founders, String reason) {
    private static final int REASON_CHARACTERS_MAX = 1000;
    private static final int WORDS = 7;

    public ShardSplit {
        founders = List.copyOf(founders);
    }

    /** Parses the form that {@link #text} returns, or throws {@link IllegalArgumentException}. */
    public static ShardSplit parse(String text) {
        var words = text.split(" ", WORDS);
        if (words.length != WORDS || !TenantName.isValid(words[1])) {
            throw new IllegalArgumentException("invalid split '" + LineSanitizer.of(text, REASON_CHARACTERS_MAX) + "'");
        }
        return new ShardSplit(
                Long.parseLong(words[0]),
                new TenantName(words[1]),
                Integer.parseInt(words[2]),
                Integer.parseInt(words[3]),
                SplitStep.parse(words[4]),
                MemberListFormat.parse(words[5].replace(',', ' ')),
                words[6]);
    }

    /** Returns the stored form, which is one line with the components in order. */
    public String text() {
        var members = MemberListFormat.text(founders).replace(' ', ',');
        return number + " " + tenant + " " + source + " " + target + " " + step + " " + members + " " + reason;
    }

    public ShardSplit at(SplitStep next) {
        return new ShardSplit(number, tenant, source, target, next, founders, reason);
    }

    public ShardSplit cancelled(String why) {
        var line = LineSanitizer.of(why, REASON_CHARACTERS_MAX);
        return new ShardSplit(number, tenant, source, target, SplitStep.CANCELLED, founders, line);
    }

    /** Returns the number of founders that must have a complete copy. */
    public int majority() {
        return founders.size() / 2 + 1;
    }
}
