/* SPDX-License-Identifier: Apache-2.0 */
/** Tests for the layout, port configuration and creation of instance directories. */
@NullMarked
package io.quorummq.config;

import org.jspecify.annotations.NullMarked;
