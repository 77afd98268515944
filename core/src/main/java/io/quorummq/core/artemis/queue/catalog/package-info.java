/* SPDX-License-Identifier: Apache-2.0 */
/** The catalog of queues: their names and attributes, and the rules for creating and deleting them. */
@NullMarked
package io.quorummq.core.artemis.queue.catalog;

import org.jspecify.annotations.NullMarked;
