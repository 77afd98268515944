/* SPDX-License-Identifier: Apache-2.0 */
/** The public API for QuorumMQ plugins. A plugin implements {@link io.quorummq.plugin.MessagePolicy}, {@link io.quorummq.plugin.BrokerEventListener} or both. The broker implements the other interfaces, which can gain methods in later versions. */
@NullMarked
package io.quorummq.plugin;

import org.jspecify.annotations.NullMarked;
