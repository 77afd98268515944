/* SPDX-License-Identifier: Apache-2.0 */
/** Tests for the user-visible behavior of the CLI commands. */
@NullMarked
package io.quorummq.cli;

import org.jspecify.annotations.NullMarked;
