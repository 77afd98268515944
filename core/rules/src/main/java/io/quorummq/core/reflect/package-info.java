/* SPDX-License-Identifier: Apache-2.0 */
/** Access to the private fields of libraries. */
@NullMarked
package io.quorummq.core.reflect;

import org.jspecify.annotations.NullMarked;
