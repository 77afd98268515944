/* SPDX-License-Identifier: Apache-2.0 */
/** A generator of messages of every type and encoding, and the check that each arrives with equal content. */
@NullMarked
package io.quorummq.content;

import org.jspecify.annotations.NullMarked;
