/* SPDX-License-Identifier: Apache-2.0 */
/** Checks an instance directory against the hardening checklist of the manual. */
@NullMarked
package io.quorummq.node.hardening;

import org.jspecify.annotations.NullMarked;
