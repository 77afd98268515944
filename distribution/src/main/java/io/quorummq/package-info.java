/* SPDX-License-Identifier: Apache-2.0 */
/** The entry points of the program. */
@NullMarked
package io.quorummq;

import org.jspecify.annotations.NullMarked;
