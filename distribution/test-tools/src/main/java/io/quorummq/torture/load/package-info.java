/* SPDX-License-Identifier: Apache-2.0 */
/** The clients of all protocols that put a cluster under load during fault injection and record what they observe. */
@NullMarked
package io.quorummq.torture.load;

import org.jspecify.annotations.NullMarked;
