/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.stomp;

import java.util.function.Predicate;

/**
 * The settings for the STOMP clients of one acceptor.
 *
 * @param frameBytesMax the maximum size of a frame
 * @param prefersStoredNames whether a destination such as {@code /queue/orders} is the address of exactly that name, if it exists
 * @param storesAsSent tests whether messages to an address are durable only if the producer requests it
 */
record StompOptions(long frameBytesMax, boolean prefersStoredNames, Predicate<String> storesAsSent) {}
