/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import io.quorummq.testing.LongGroup;

/** Tests a rolling upgrade from release 0.3.0. */
@LongGroup.Upgrade
final class UpgradeFromLevel4IT extends RollingUpgradeContract {
    UpgradeFromLevel4IT() {
        super(ReleaseFixtures.V0_3_0);
    }
}
