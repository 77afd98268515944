/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

/**
 * One occasion on which a message was dead-lettered.
 *
 * @param time the time in milliseconds
 * @param attempts how often the message had been received from the source queue; 0 also if this was not recorded
 */
public record DeadLetterEvent(long time, DeadLetter cause, int attempts) {}
