/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import java.time.Duration;

/**
 * A message in an outbox.
 *
 * @param bytes its size in the outbox, which includes its headers
 * @param user the ID of its sender, or an empty string if the broker sent it
 */
public record WaitingMessage(long id, long bytes, Duration age, String user) {}
