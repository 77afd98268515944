/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import java.util.List;

/**
 * The next messages of a tail.
 *
 * @param missed how many messages before these were not kept long enough, whether or not they match the selector
 * @param isInterrupted whether the tail has started again, so that an unknown number of messages is missing
 * @param cursor continues after these messages
 */
public record TailPage(List<BrowsedMessage> messages, long missed, boolean isInterrupted, String cursor) {}
