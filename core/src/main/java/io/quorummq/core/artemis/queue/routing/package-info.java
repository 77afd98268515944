/* SPDX-License-Identifier: Apache-2.0 */
/** Routes every message, and decides what becomes of one that no queue takes. */
@NullMarked
package io.quorummq.core.artemis.queue.routing;

import org.jspecify.annotations.NullMarked;
