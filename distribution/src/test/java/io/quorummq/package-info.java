/* SPDX-License-Identifier: Apache-2.0 */
/** Tests for the program's entry point and overall structure. */
@NullMarked
package io.quorummq;

import org.jspecify.annotations.NullMarked;
