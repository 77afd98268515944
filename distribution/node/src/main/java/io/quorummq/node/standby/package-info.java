/* SPDX-License-Identifier: Apache-2.0 */
/** Keeps a standby site up to date with its primary, and exchanges their roles. */
@NullMarked
package io.quorummq.node.standby;

import org.jspecify.annotations.NullMarked;
