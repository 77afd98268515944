/* SPDX-License-Identifier: Apache-2.0 */
/** Enforces the limits on queues, connections, sessions, links and open transactions. */
@NullMarked
package io.quorummq.core.artemis.limit;

import org.jspecify.annotations.NullMarked;
