/* SPDX-License-Identifier: Apache-2.0 */
/**
 * The features that QuorumMQ adds to Artemis, one package for each.
 *
 * <p>To add a feature, with the package {@code rewind} as the model:
 *
 * <ol>
 *   <li>Implement {@code EnginePart}, and add it to the list in {@code EmbeddedArtemis}. A part that {@code GateQueue}
 *       calls belongs below {@code core.artemis.queue} instead.
 *   <li>Keep its state in the journals, and build any index in {@code load}, so that a new leader needs nothing else.
 *       Use {@code KeyValueRecords} for a few named records, and {@code recordReaders} for many. Both need a feature
 *       level.
 *   <li>Register its queues in {@code InternalQueues}, which hides them from clients. Add its address settings again in
 *       {@code restoreAddressSettings}, because {@code config apply} replaces all of them.
 *   <li>State the reason for each message that it removes in {@code RemovalReasons}.
 *   <li>Test it on a {@code TestEngine}, with each protocol and with a restart while it has work pending. If messages
 *       pass through it, add it to {@code CombinationsIT}.
 * </ol>
 */
@NullMarked
package io.quorummq.core.artemis.feature;

import org.jspecify.annotations.NullMarked;
