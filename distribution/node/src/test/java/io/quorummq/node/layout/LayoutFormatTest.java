/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.cluster.SplitStep;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.replication.identity.Member;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LayoutFormatTest {
    private static final TenantName ACME = new TenantName("acme");
    private static final List<Member> FOUNDERS = List.of(
            new Member(new UUID(0, 1), "n1", "10.0.0.1", 7400), new Member(new UUID(0, 2), "n2", "fd00::2", 7401));

    @Test
    void storedFormIsStable() {
        var layout = Layout.SINGLE_SHARD.withShard(FOUNDERS).withTenant(ACME, 1);
        var text = "revision 2\n"
                + "shard 1 n1/00000000-0000-0000-0000-000000000001/10.0.0.1:7400"
                + " n2/00000000-0000-0000-0000-000000000002/[fd00::2]:7401\n"
                + "tenant acme 1\n";

        assertThat(LayoutFormat.text(layout)).isEqualTo(text);
        assertThat(LayoutFormat.parse(text)).isEqualTo(layout);
    }

    @Test
    void splitReservesItsShardUntilItIsDoneOrCancelled() {
        var split = new ShardSplit(1, ACME, 0, 1, SplitStep.COPYING, FOUNDERS, "");
        var copying = Layout.SINGLE_SHARD.withSplit(split);
        var done = copying.withSplitDone("c0ffee");
        var cancelled = copying.withSplit(split.cancelled("two\nlines with spaces"));

        assertThatThrownBy(() -> copying.withShard(FOUNDERS)).hasMessageContaining("is running");
        assertThat(cancelled.withShard(FOUNDERS).dataShard(1).initialHash()).isEmpty();
        assertThat(LayoutFormat.text(done)).contains("\ncopy 1 c0ffee\ntenant acme 1\nsplit 1 acme 0 1 done n1/");
        assertThat(List.of(copying, done, cancelled))
                .allSatisfy(layout -> assertThat(LayoutFormat.parse(LayoutFormat.text(layout)))
                        .isEqualTo(layout));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "revision x", "revision 1\ntenant acme 1", "revision 1\nshard 1 n1", "revision 1\nzone a"})
    void damagedTextIsRejected(String text) {
        assertThatThrownBy(() -> LayoutFormat.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void numberOfShardsIsLimited() {
        var full = Layout.SINGLE_SHARD.withShardCount(16, FOUNDERS);

        assertThatThrownBy(() -> full.withShard(FOUNDERS)).hasMessageContaining("17 shards; allowed: at most 16");
    }
}
