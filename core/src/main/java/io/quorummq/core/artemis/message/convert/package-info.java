/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Converts messages between protocols, as described in {@code docs/clients/message-conversion.md}. Messages are stored
 * as they were sent and are converted on delivery.
 */
@NullMarked
package io.quorummq.core.artemis.message.convert;

import org.jspecify.annotations.NullMarked;
