/* SPDX-License-Identifier: Apache-2.0 */
/** Hides the messages of a queue until they become visible. */
@NullMarked
package io.quorummq.core.artemis.queue.gate;

import org.jspecify.annotations.NullMarked;
