/* SPDX-License-Identifier: Apache-2.0 */
/** Tests for the load generator and the accuracy of its measurements. */
@NullMarked
package io.quorummq.bench;

import org.jspecify.annotations.NullMarked;
