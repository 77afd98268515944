/* SPDX-License-Identifier: Apache-2.0 */
/** Adapts the engine to each client protocol. */
@NullMarked
package io.quorummq.core.artemis.protocol;

import org.jspecify.annotations.NullMarked;
