/* SPDX-License-Identifier: Apache-2.0 */
/** CMQ queues, their rules, and the interface to the broker that stores them. */
@NullMarked
package io.quorummq.core.queue;

import org.jspecify.annotations.NullMarked;
