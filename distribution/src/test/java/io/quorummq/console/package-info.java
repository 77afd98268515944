/* SPDX-License-Identifier: Apache-2.0 */
/** The web console, over HTTP and in a browser. */
@NullMarked
package io.quorummq.console;

import org.jspecify.annotations.NullMarked;
