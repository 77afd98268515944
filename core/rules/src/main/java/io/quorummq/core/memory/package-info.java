/* SPDX-License-Identifier: Apache-2.0 */
/** The memory budget of a node, from which all limits on heap usage are derived. */
@NullMarked
package io.quorummq.core.memory;

import org.jspecify.annotations.NullMarked;
