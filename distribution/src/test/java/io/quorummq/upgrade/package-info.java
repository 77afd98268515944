/* SPDX-License-Identifier: Apache-2.0 */
/** Compatibility tests that run the product alongside the newest release, and on the stored files of every release. */
@NullMarked
package io.quorummq.upgrade;

import org.jspecify.annotations.NullMarked;
