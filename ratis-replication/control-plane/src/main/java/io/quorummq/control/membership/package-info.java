/* SPDX-License-Identifier: Apache-2.0 */
/** A node's identity and certificate, and the admission, replacement and removal of nodes. */
@NullMarked
package io.quorummq.control.membership;

import org.jspecify.annotations.NullMarked;
