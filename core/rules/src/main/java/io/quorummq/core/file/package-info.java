/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Utilities for reading hand-edited files, creating owner-only files and writing files that survive a power failure.
 */
@NullMarked
package io.quorummq.core.file;

import org.jspecify.annotations.NullMarked;
