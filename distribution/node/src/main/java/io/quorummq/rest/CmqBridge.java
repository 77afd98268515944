/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest;

import io.quorummq.core.artemis.PluginSettings;
import java.util.Map;

/**
 * The plugin entry in {@code broker.xml} whose properties configure the CMQ API and HTTP push. It only holds the
 * properties and their defaults, from which {@link io.quorummq.rest.transport.RestSettings} are read.
 */
public final class CmqBridge extends PluginSettings {
    @Override
    protected Map<String, String> defaults() {
        return Map.of(
                "host",
                "${quorummq.host:127.0.0.1}",
                "port",
                "${quorummq.cmq.port:8080}",
                "push-allowed-networks",
                "${quorummq.push.allowed.networks:}",
                "push-proxy",
                "${quorummq.push.proxy:}",
                "push-proxy-bypass-networks",
                "${quorummq.push.proxy.bypass.networks:}");
    }
}
