/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Tests of queue operations on a complete node, including a matrix of every user action on queues of every origin with
 * messages in every state.
 */
@NullMarked
package io.quorummq.queues;

import org.jspecify.annotations.NullMarked;
