/* SPDX-License-Identifier: Apache-2.0 */
/** Access to the private fields of libraries, and the replacement of their classes. */
@NullMarked
package io.quorummq.core.reflect;

import org.jspecify.annotations.NullMarked;
