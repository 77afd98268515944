/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.util.StdConverter;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.TenantName;
import org.jspecify.annotations.Nullable;

/**
 * The part of a shard that its leader proposes for an automatic split.
 *
 * @param range null for the whole tenant
 * @param rate the messages that are enqueued or acknowledged per second in that part
 * @param obstacle why no part can move and what to do, in which case the other components have no meaning unless the
 *     proposal {@link #needsApproval}
 */
public record SplitProposal(
        TenantName tenant,

        @JsonSerialize(converter = RangeWriter.class) @JsonDeserialize(converter = RangeReader.class) @Nullable
        NameRange range,

        long queues,
        long rate,
        @Nullable String obstacle) {

    public static SplitProposal none(String obstacle) {
        return new SplitProposal(TenantName.DEFAULT, null, 0, 0, obstacle);
    }

    /** Returns this proposal of a range for a tenant that is not spread yet. */
    public SplitProposal onceSpread() {
        return new SplitProposal(
                tenant,
                range,
                queues,
                rate,
                "it would have to divide tenant " + tenant + "; allow that with 'quorummq tenant set " + tenant
                        + " spread=1'");
    }

    /** Returns this proposal for a split that would take a tenant away from an operator. */
    public SplitProposal onlyByHand() {
        return new SplitProposal(
                tenant,
                range,
                queues,
                rate,
                "moving " + description()
                        + " would cut off operators, whose JMS, AMQP, STOMP and MQTT connections reach"
                        + " only the tenants of their own shard; if none needs tenants on both sides, run 'quorummq"
                        + " shard split --tenant " + tenant + "'" + (range == null ? "" : " with --from and --to"));
    }

    /** Returns whether the part could move, and the only obstacle is that the administrator has to decide that. */
    public boolean needsApproval() {
        return obstacle != null && queues > 0;
    }

    public String description() {
        return "tenant " + tenant + (range == null ? "" : " (" + range + ")");
    }

    static final class RangeWriter extends StdConverter<NameRange, String> {
        @Override
        public String convert(NameRange names) {
            return names.text();
        }
    }

    static final class RangeReader extends StdConverter<String, NameRange> {
        @Override
        public NameRange convert(String text) {
            return NameRange.parse(text);
        }
    }
}
