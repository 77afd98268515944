/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Message leases, which reserve a message for one receiver for a limited time and are stored in the message journal.
 */
@NullMarked
package io.quorummq.core.artemis.queue.lease;

import org.jspecify.annotations.NullMarked;
