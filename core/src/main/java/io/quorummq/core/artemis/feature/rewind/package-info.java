/* SPDX-License-Identifier: Apache-2.0 */
/** Rewindable queues, whose pages are retained for a configured time after their messages were consumed. */
@NullMarked
package io.quorummq.core.artemis.feature.rewind;

import org.jspecify.annotations.NullMarked;
