/* SPDX-License-Identifier: Apache-2.0 */
/** Connects the message policies and event listeners of plugins to the engine. */
@NullMarked
package io.quorummq.core.artemis.queue.plugin;

import org.jspecify.annotations.NullMarked;
