/* SPDX-License-Identifier: Apache-2.0 */
/** Commands that create, check, run, back up and restore an instance directory. */
@NullMarked
package io.quorummq.cli.instance;

import org.jspecify.annotations.NullMarked;
