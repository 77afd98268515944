/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.control.protocol.ClusterRequest;
import org.junit.jupiter.api.Test;

/** Tests which cluster commands are audited. */
final class ClusterAuditTest {
    @Test
    void changeIsDescribedWithoutItsLongArguments() {
        var request = ClusterRequest.of(ClusterRequest.RENEW)
                .with(ClusterRequest.NODE, "n2")
                .with(ClusterRequest.CERTIFICATE, "-----BEGIN CERTIFICATE-----");

        assertThat(ClusterAudit.describe(request)).contains("requested cluster command renew node=n2");
    }

    @Test
    void readsDryRunsAndForwardedRequestsAreNotAudited() {
        var split = ClusterRequest.of(ClusterRequest.SHARD_SPLIT).with(ClusterRequest.TENANT, "acme");

        assertThat(ClusterAudit.describe(split)).isPresent();
        assertThat(ClusterAudit.describe(split.with(ClusterRequest.DRY_RUN, "true")))
                .isEmpty();
        assertThat(ClusterAudit.describe(split.with(LeaderRequestRouter.FORWARDED, "true")))
                .isEmpty();
        assertThat(ClusterAudit.describe(ClusterRequest.of(ClusterRequest.STATUS)))
                .isEmpty();
    }
}
