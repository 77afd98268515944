/* SPDX-License-Identifier: Apache-2.0 */
/** Tests of plugins on nodes that run in the test's process. */
@NullMarked
package io.quorummq.cli.plugin;

import org.jspecify.annotations.NullMarked;
