/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.quorummq.core.artemis.PluginSettings;
import java.util.Map;

/** The broker plugin through which {@link AdminSettings} are configured in {@code broker.xml}. */
public final class AdminPlugin extends PluginSettings {
    @Override
    protected Map<String, String> defaults() {
        return Map.of(
                "host",
                "${quorummq.admin.host:127.0.0.1}",
                "port",
                "${quorummq.admin.port:9090}",
                "https-port",
                "${quorummq.admin.https.port:}",
                "key-store",
                "${quorummq.admin.key.store:}",
                "key-store-password",
                "${quorummq.admin.key.store.password:}");
    }
}
