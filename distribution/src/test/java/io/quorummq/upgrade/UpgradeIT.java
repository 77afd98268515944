/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

/** Tests a rolling upgrade from the newest release, with two shards and the default configuration. */
final class UpgradeIT extends RollingUpgradeContract {
    UpgradeIT() {
        super(new UsersAndWebhooks(false));
    }

    @Override
    boolean includesDowngrades() {
        return false;
    }
}
