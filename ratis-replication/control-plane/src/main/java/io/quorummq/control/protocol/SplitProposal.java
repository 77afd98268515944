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
 *     proposal {@link #needsSpreading}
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

    /** Returns whether the only obstacle is that the tenant is not spread. */
    public boolean needsSpreading() {
        return obstacle != null && range != null;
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
