/* SPDX-License-Identifier: Apache-2.0 */
/** The commands that create a standby site and exchange its role with the primary's. */
@NullMarked
package io.quorummq.cli.standby;

import org.jspecify.annotations.NullMarked;
