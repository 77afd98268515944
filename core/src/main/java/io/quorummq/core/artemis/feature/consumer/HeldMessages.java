/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.consumer;

import org.apache.activemq.artemis.core.server.MessageReference;

/**
 * The messages that a consumer has not acknowledged, or has acknowledged in a transaction that is still open.
 *
 * @param oldest the one that was delivered first
 * @param since when it became the oldest, in milliseconds on the cluster clock
 * @param isInTransaction whether it is released only when its transaction ends
 */
public record HeldMessages(long count, MessageReference oldest, long since, boolean isInTransaction, boolean isStuck) {}
