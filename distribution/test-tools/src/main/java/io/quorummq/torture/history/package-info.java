/* SPDX-License-Identifier: Apache-2.0 */
/** Records the operations and observations of a broker's clients, and checks them against the delivery guarantees. */
@NullMarked
package io.quorummq.torture.history;

import org.jspecify.annotations.NullMarked;
