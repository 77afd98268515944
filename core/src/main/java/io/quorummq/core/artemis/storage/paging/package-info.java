/* SPDX-License-Identifier: Apache-2.0 */
/** Keeps the memory used by paged messages within the engine's budget, whatever the number and size of the backlogs. */
@NullMarked
package io.quorummq.core.artemis.storage.paging;

import org.jspecify.annotations.NullMarked;
