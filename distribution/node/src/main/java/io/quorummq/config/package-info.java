/* SPDX-License-Identifier: Apache-2.0 */
/** The layout, port configuration and creation of a node's instance directory. */
@NullMarked
package io.quorummq.config;

import org.jspecify.annotations.NullMarked;
