/* SPDX-License-Identifier: Apache-2.0 */
/** The commands of the {@code quorummq} command-line program. */
@NullMarked
package io.quorummq.cli;

import org.jspecify.annotations.NullMarked;
