/* SPDX-License-Identifier: Apache-2.0 */
/** The limits on resources that cannot be paged to disk, and their defaults. */
@NullMarked
package io.quorummq.core.limit;

import org.jspecify.annotations.NullMarked;
