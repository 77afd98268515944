/* SPDX-License-Identifier: Apache-2.0 */
/** Queues, topics, subscriptions and users as a file: out of one cluster, and into another. */
@NullMarked
package io.quorummq.definitions;

import org.jspecify.annotations.NullMarked;
