/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

/** Tests a rolling upgrade from release 0.1.0. */
final class UpgradeFromLevel1IT extends RollingUpgradeContract {
    UpgradeFromLevel1IT() {
        super(ReleaseFixtures.V0_1_0);
    }
}
