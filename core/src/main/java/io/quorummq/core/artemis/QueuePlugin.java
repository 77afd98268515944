/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis;

import io.quorummq.core.artemis.configuration.EngineSettings;

/**
 * The {@code <broker-plugin>} in {@code broker.xml} whose properties set the limits of the queue features, such as
 * delays and leases. It only carries the {@link EngineSettings}.
 */
public final class QueuePlugin extends PluginSettings {}
