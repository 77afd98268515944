/* SPDX-License-Identifier: Apache-2.0 */
/** Replaces the previous connection of a client that has reconnected. */
@NullMarked
package io.quorummq.core.artemis.protocol.reconnect;

import org.jspecify.annotations.NullMarked;
