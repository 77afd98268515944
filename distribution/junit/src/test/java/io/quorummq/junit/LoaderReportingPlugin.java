/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import java.util.Map;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerPlugin;

/** An application's broker plugin that reports which class loader has loaded Artemis. */
public final class LoaderReportingPlugin implements ActiveMQServerPlugin {
    static final String PROPERTY = "quorummq.test.artemis-loader";

    @Override
    public void init(Map<String, String> properties) {
        System.setProperty(PROPERTY, ActiveMQServerPlugin.class.getClassLoader().getName());
    }
}
