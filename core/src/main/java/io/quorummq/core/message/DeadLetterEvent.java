/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

/**
 * One time that a message became a dead letter.
 *
 * @param time in milliseconds
 * @param attempts how often it had been received there; 0 also where nobody noted it
 */
public record DeadLetterEvent(long time, DeadLetter cause, int attempts) {}
