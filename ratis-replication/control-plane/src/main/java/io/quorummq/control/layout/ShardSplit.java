/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.layout;

import io.quorummq.control.protocol.SplitStep;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.replication.identity.Member;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The move of one tenant, or of a range of its names, from the source shard to a new shard, the target.
 *
 * @param number increases with every split of the cluster, so that a shard can recognize one that it has already decided
 * @param founders the nodes that copy the files and form the new shard, with their peer endpoints
 * @param reason why the split was cancelled, or empty
 * @param range the names that move, or empty if the whole tenant moves
 */
public record ShardSplit(
        long number,
        TenantName tenant,
        int source,
        int target,
        SplitStep step,
        List<Member> founders,
        String reason,
        Optional<NameRange> range,
        Trigger trigger) {
    private static final int REASON_CHARACTERS_MAX = 1000;
    private static final int WORDS = 7;

    /** Who has started a split. Only a confirmed split may separate consumers from their queues. */
    public enum Trigger {
        MANUAL,
        CONFIRMED,
        AUTOMATIC
    }

    public ShardSplit {
        founders = List.copyOf(founders);
    }

    /** Parses the form that {@link #text} returns, or throws {@link IllegalArgumentException}. */
    public static ShardSplit parse(String text) {
        var words = text.split(" ", WORDS);
        var subject = words.length == WORDS ? words[1].split("/", 3) : new String[] {""};
        if (!TenantName.isValid(subject[0])) {
            throw new IllegalArgumentException("invalid split '" + LineSanitizer.of(text, REASON_CHARACTERS_MAX) + "'");
        }
        return new ShardSplit(
                Long.parseLong(words[0]),
                new TenantName(subject[0]),
                Integer.parseInt(words[2]),
                Integer.parseInt(words[3]),
                SplitStep.parse(words[4]),
                MemberListFormat.parse(words[5].replace(',', ' ')),
                words[6],
                subject.length > 2 ? Optional.of(NameRange.parse(subject[2])) : Optional.empty(),
                subject.length > 1 ? Trigger.valueOf(subject[1].toUpperCase(Locale.ROOT)) : Trigger.MANUAL);
    }

    /**
     * Returns the stored form, which is one line with the components in order. The trigger and the range follow the
     * tenant, as in {@code acme/automatic/orders~ordert}, unless they have their default values.
     */
    public String text() {
        var members = MemberListFormat.text(founders).replace(' ', ',');
        var subject = trigger == Trigger.MANUAL && range.isEmpty()
                ? tenant.value()
                : tenant + "/" + trigger.name().toLowerCase(Locale.ROOT)
                        + range.map(names -> "/" + names.text()).orElse("");
        return number + " " + subject + " " + source + " " + target + " " + step + " " + members + " " + reason;
    }

    public boolean isAutomatic() {
        return trigger == Trigger.AUTOMATIC;
    }

    /** Describes what moves, for example {@code tenant acme} or {@code tenant acme (names with prefix orders)}. */
    public String subject() {
        return "tenant " + tenant + range.map(names -> " (" + names + ")").orElse("");
    }

    public ShardSplit at(SplitStep next) {
        return new ShardSplit(number, tenant, source, target, next, founders, reason, range, trigger);
    }

    public ShardSplit cancelled(String why) {
        var line = LineSanitizer.of(why, REASON_CHARACTERS_MAX);
        return new ShardSplit(number, tenant, source, target, SplitStep.CANCELLED, founders, line, range, trigger);
    }

    /** Returns the number of founders that must have a complete copy. */
    public int majority() {
        return founders.size() / 2 + 1;
    }
}
