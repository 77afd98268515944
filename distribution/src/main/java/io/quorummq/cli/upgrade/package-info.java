/* SPDX-License-Identifier: Apache-2.0 */
/** Tells an operator which upgrade steps of the changelog concern an instance. */
@NullMarked
package io.quorummq.cli.upgrade;

import org.jspecify.annotations.NullMarked;
