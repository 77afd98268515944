/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Exports the queues, topics, subscriptions and users of a cluster to a file, and imports them into another cluster.
 */
@NullMarked
package io.quorummq.definitions;

import org.jspecify.annotations.NullMarked;
