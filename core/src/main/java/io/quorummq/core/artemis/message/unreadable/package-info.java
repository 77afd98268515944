/* SPDX-License-Identifier: Apache-2.0 */
/** Detects messages that cannot be decoded, and represents them by placeholders that keep their stored bytes. */
@NullMarked
package io.quorummq.core.artemis.message.unreadable;

import org.jspecify.annotations.NullMarked;
