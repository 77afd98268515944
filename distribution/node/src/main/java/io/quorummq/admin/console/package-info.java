/* SPDX-License-Identifier: Apache-2.0 */
/** The web console: its pages, who may see them, and the calls that they make. */
@NullMarked
package io.quorummq.admin.console;

import org.jspecify.annotations.NullMarked;
