/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.time.Duration;

/**
 * The delay of one benchmark send, and the time before which its messages must not be delivered.
 *
 * @param due the due time on the run's monotonic clock
 * @param wallDue the due time in wall-clock milliseconds, or 0 for messages that are not delayed
 */
record SendTiming(Duration delay, long due, long wallDue) {}
