/* SPDX-License-Identifier: Apache-2.0 */
/** Counts the messages that enter and leave each queue, and reports those that are dropped. */
@NullMarked
package io.quorummq.core.artemis.queue.balance;

import org.jspecify.annotations.NullMarked;
