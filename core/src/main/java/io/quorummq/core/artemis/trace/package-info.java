/* SPDX-License-Identifier: Apache-2.0 */
/** Records what becomes of the messages of queues and topics that have a trace. */
@NullMarked
package io.quorummq.core.artemis.trace;

import org.jspecify.annotations.NullMarked;
