/* SPDX-License-Identifier: Apache-2.0 */
/** The {@code cluster} command. */
@NullMarked
package io.quorummq.cli.cluster;

import org.jspecify.annotations.NullMarked;
