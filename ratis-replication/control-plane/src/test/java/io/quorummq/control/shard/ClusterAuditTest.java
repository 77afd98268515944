/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.RenewalRequest;
import io.quorummq.control.protocol.AdminRequests.SplitRequest;
import io.quorummq.control.protocol.AdminRequests.StatusRequest;
import io.quorummq.control.protocol.Call;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which cluster commands are audited. */
final class ClusterAuditTest {
    @Test
    void changeIsDescribedWithoutItsLongArguments() {
        var renewal = Call.of(AdminCommands.RENEW, new RenewalRequest("n2", "-----BEGIN CERTIFICATE-----", null));

        assertThat(describe(renewal)).contains("requested cluster command renew node=n2");
    }

    @Test
    void readsDryRunsAndForwardedRequestsAreNotAudited() {
        var split = Call.of(AdminCommands.SHARD_SPLIT, new SplitRequest("acme", null, false, false));

        assertThat(describe(split)).isPresent();
        assertThat(describe(Call.of(AdminCommands.SHARD_SPLIT, new SplitRequest("acme", null, false, true))))
                .isEmpty();
        assertThat(ClusterAudit.describe(split.type(), split.request().with(ShardCommands.FORWARDED, "true")))
                .isEmpty();
        assertThat(describe(Call.of(AdminCommands.STATUS, new StatusRequest(false))))
                .isEmpty();
    }

    private static Optional<String> describe(Call<?> call) {
        return ClusterAudit.describe(call.type(), call.request());
    }
}
