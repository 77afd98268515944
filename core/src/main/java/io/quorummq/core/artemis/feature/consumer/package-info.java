/* SPDX-License-Identifier: Apache-2.0 */
/** Finds and disconnects stuck consumers, and stores which queues are paused or have an acknowledgement timeout. */
@NullMarked
package io.quorummq.core.artemis.feature.consumer;

import org.jspecify.annotations.NullMarked;
