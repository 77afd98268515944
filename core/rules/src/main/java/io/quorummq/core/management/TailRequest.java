/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import java.time.Duration;

/**
 * Asks for the messages that have arrived in a queue or topic since an earlier request.
 *
 * @param cursor that of the previous {@link TailPage}, or an empty string to start a tail
 * @param selector a JMS selector, or an empty string
 * @param bodyLength how many characters of each body to return
 * @param maxWait how long to wait for the first message
 */
public record TailRequest(String cursor, String selector, int limit, int bodyLength, Duration maxWait) {}
