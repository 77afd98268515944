/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import java.nio.ByteBuffer;

/**
 * A message of an export, or a part of one that is large.
 *
 * @param message has the body only if there is one part
 * @param part counts from 1
 * @param stored this part of the bytes from which an import restores the message
 */
public record ExportedPart(BrowsedMessage message, int part, int parts, ByteBuffer stored) {}
