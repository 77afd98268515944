/* SPDX-License-Identifier: Apache-2.0 */
/** Tells the next leader which messages an application may have seen, so that they get the redelivered flag. */
@NullMarked
package io.quorummq.core.artemis.queue.seen;

import org.jspecify.annotations.NullMarked;
