/* SPDX-License-Identifier: Apache-2.0 */
/** Identifies the operating system user at the other end of a local connection. */
@NullMarked
package io.quorummq.core.socket;

import org.jspecify.annotations.NullMarked;
