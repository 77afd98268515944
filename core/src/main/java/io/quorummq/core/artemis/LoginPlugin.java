/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis;

/**
 * The {@code <broker-plugin>} in {@code broker.xml} whose properties enable external logins and map their users to roles
 * and tenants. It only carries the settings.
 */
public final class LoginPlugin extends PluginSettings {
    @Override
    public boolean marksOwnFile() {
        return false;
    }
}
