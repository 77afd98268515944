/* SPDX-License-Identifier: Apache-2.0 */
/** Ordered message groups: applies the queue attribute {@code orderedGroups} to Artemis' message list. */
@NullMarked
package io.quorummq.core.artemis.queue.group;

import org.jspecify.annotations.NullMarked;
