/* SPDX-License-Identifier: Apache-2.0 */
/** Limits on the state that Artemis keeps for clients and never limits itself. */
@NullMarked
package io.quorummq.core.artemis.limit.state;

import org.jspecify.annotations.NullMarked;
