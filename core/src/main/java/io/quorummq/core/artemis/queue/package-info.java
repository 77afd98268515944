/* SPDX-License-Identifier: Apache-2.0 */
/** The engine's queues, which all protocols share and in which a gate controls the visibility of messages. */
@NullMarked
package io.quorummq.core.artemis.queue;

import org.jspecify.annotations.NullMarked;
