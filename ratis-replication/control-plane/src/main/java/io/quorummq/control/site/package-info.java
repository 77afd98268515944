/* SPDX-License-Identifier: Apache-2.0 */
/** Decides which of two paired sites is the primary, and when a site may give up its files. */
@NullMarked
package io.quorummq.control.site;

import org.jspecify.annotations.NullMarked;
