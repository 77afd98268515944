/* SPDX-License-Identifier: Apache-2.0 */
/** Generates the reference pages of the manual from the code and checks that they are up to date. */
@NullMarked
package io.quorummq.reference;

import org.jspecify.annotations.NullMarked;
