/* SPDX-License-Identifier: Apache-2.0 */
/** System tests of the assembled product, with real processes and ports. */
@NullMarked
package io.quorummq.system;

import org.jspecify.annotations.NullMarked;
