/* SPDX-License-Identifier: Apache-2.0 */
/** Configures logging for a command or a node. */
@NullMarked
package io.quorummq.cli.logging;

import org.jspecify.annotations.NullMarked;
