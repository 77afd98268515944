/* SPDX-License-Identifier: Apache-2.0 */
/** Checks the internals of Artemis and Ratis that the product depends on. */
@NullMarked
package io.quorummq.upstream;

import org.jspecify.annotations.NullMarked;
