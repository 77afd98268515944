/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.stomp;

import java.util.function.Predicate;

/**
 * The settings for the STOMP clients of one acceptor.
 *
 * @param frameBytesMax the size of the largest frame that is accepted
 * @param hasPrefixes whether {@code /queue/} and {@code /topic/} are enabled
 * @param storesAsSent whether messages to an address are durable only if their sender says so
 */
record StompOptions(long frameBytesMax, boolean hasPrefixes, Predicate<String> storesAsSent) {}
