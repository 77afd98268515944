/* SPDX-License-Identifier: Apache-2.0 */
/** Compatibility tests that run the product alongside earlier releases and on their stored files. */
@NullMarked
package io.quorummq.upgrade;

import org.jspecify.annotations.NullMarked;
