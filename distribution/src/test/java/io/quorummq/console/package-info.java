/* SPDX-License-Identifier: Apache-2.0 */
/** Tests for the web console, over HTTP and in a browser. */
@NullMarked
package io.quorummq.console;

import org.jspecify.annotations.NullMarked;
