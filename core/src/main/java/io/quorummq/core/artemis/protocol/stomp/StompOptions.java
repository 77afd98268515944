/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.stomp;

import io.quorummq.core.FeatureLevel;
import java.util.List;
import java.util.function.Predicate;

/**
 * The settings for the STOMP clients of one acceptor.
 *
 * @param frameBytesMax the maximum size of a frame
 * @param impliedPrefixes the prefixes that the acceptor does not configure. A stored name that begins with one has priority.
 * @param storesAsSent tests whether messages to an address are durable only if the producer requests it
 */
record StompOptions(
        long frameBytesMax, List<String> impliedPrefixes, Predicate<String> storesAsSent, FeatureLevel level) {}
